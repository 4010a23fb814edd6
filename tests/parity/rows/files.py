# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a file says, where one may wonder: definitions, conditions, includes, and words that are wrong or missing."""

from __future__ import annotations

from ..row import ROOT, OnPurpose, Row, block, vrrp

# vrrp() takes 10.0.0.100; a definition is used in the place of its lines
DEFINED = """$VI= \\
vrrp_instance VI_$NUM { \\
    interface eth0 \\
    virtual_router_id 5$NUM \\
    version 3 \\
    advert_int 0.2 \\
%s    priority 100 \\
    virtual_ipaddress { \\
        10.0.0.10$NUM/24 \\
    } \\
}

$NUM=1
$VI
$NUM=2
$VI
"""
SEQUENCE = """$VI= \\
vrrp_instance V${IF}_${ID} { \\
    interface eth${IF} \\
    virtual_router_id ${ID} \\
    version 3 \\
    advert_int 0.2 \\
    virtual_ipaddress { \\
        10.${IF}.0.10${ID}/24 \\
    } \\
}
$BLOCK= ~SEQ(ID,1,3) $VI
~SEQ(IF,0,1) $BLOCK
"""

OTHER_BLOCK = OnPurpose(
    "the agent refuses the file and names the line; keepalived puts the following lines into the wrong block, or into none",
    ("states", "addresses", "status"),
)

ROWS = (
    Row("unknown-word", "An unknown keyword, in an instance", vrrp("no_such_word 5")),
    Row("unknown-block", "An unknown block", "no_such_block {\n    one 1\n    two {\n    }\n}\n" + vrrp()),
    Row("unclosed-block", "A closing brace is missing at the end", vrrp().rstrip().removesuffix("}")),
    Row("brace-too-many", "There is one closing brace too many", vrrp() + "}\n"),
    Row(
        "unclosed-block-inside",
        "A closing brace is missing in the middle: another instance follows",
        vrrp().rstrip().removesuffix("}") + vrrp(name="W", vrid=52, addresses="10.0.0.101/24"),
        differs=OTHER_BLOCK,
    ),
    Row(
        "brace-too-many-inside",
        "There is one closing brace too many in the middle of an instance",
        vrrp(addresses="10.0.0.100/24\n}\n}\ntrack_interface {\neth1"),
        differs=OTHER_BLOCK,
    ),
    Row(
        "unknown-block-inside",
        "An unknown block in an instance",
        vrrp(addresses="10.0.0.100/24\n}\nno_such_block {\none 1"),
        differs=OTHER_BLOCK,
    ),
    Row(
        "undefined-variable-in-braces",
        "A variable that is not defined, in braces",
        vrrp(addresses="10.0.0.100/24\n}\npriority ${PRIORITY}\ntrack_interface {\neth1"),
        differs=OTHER_BLOCK,
    ),
    Row(
        "missing-brace",
        "The opening brace of an instance is missing; another instance stands before it",
        vrrp(name="W", vrid=52, addresses="10.0.0.101/24") + vrrp().replace("vrrp_instance V {", "vrrp_instance V"),
        differs=OTHER_BLOCK,
    ),
    Row(
        "template",
        "A template's placeholder was left in the file: priority {{ priority }}",
        vrrp("priority {{ priority }}"),
    ),
    Row("priority-too-high", "priority 300", vrrp("priority 300")),
    Row("vrid-too-high", "virtual_router_id 300", vrrp(vrid=300)),
    Row("no-vrid", "No virtual_router_id", vrrp().replace("virtual_router_id 51", "")),
    Row(
        "vrid-twice",
        "Two instances with one virtual_router_id on one interface",
        vrrp() + vrrp(name="W", addresses="10.0.0.101/24"),
    ),
    Row("name-twice", "Two instances of one name", vrrp() + vrrp(vrid=52, addresses="10.0.0.101/24")),
    Row("word-twice", "A word that is said twice: priority 50, priority 60", vrrp("priority 50\npriority 60")),
    Row("address-wrong", "An invalid address", vrrp(addresses="10.0.0.300/24\n10.0.0.100/24")),
    Row("address-twice", "The same address twice", vrrp(addresses="10.0.0.100/24\n10.0.0.100/24")),
    Row("quotes", "An instance's name in quotes, with a blank", vrrp(name='"V one"')),
    Row("windows-lines", "Lines end as in Windows", vrrp().replace("\n", "\r\n")),
    Row(
        "one-line-block", "A block in one line", vrrp().replace("{\n        10.0.0.100/24\n    }", "{ 10.0.0.100/24 }")
    ),
    Row(
        "byte-order-mark",
        "The file begins with a byte order mark",
        "\ufeff" + vrrp(),
        plain=True,
        differs=OnPurpose(
            "the agent refuses the file and says why; keepalived does not recognise the first keyword, and runs without any instance",
            ("status", "said"),
        ),
    ),
    Row(
        "authentication-version-3",
        "authentication with version 3",
        vrrp("authentication {\nauth_type PASS\nauth_pass abcd\n}"),
        quick=True,
    ),
    Row(
        "authentication-header-version-3",
        "auth_type AH with version 3",
        vrrp("authentication {\nauth_type AH\nauth_pass abcd\n}"),
        differs=OnPurpose(
            "the agent refuses the file; keepalived serves without the authentication that the file asks for",
            ("states", "addresses", "status"),
        ),
    ),
    Row(
        "password-long",
        "A password of more than eight characters",
        vrrp("version 2\nadvert_int 1\nauthentication {\nauth_type PASS\nauth_pass 0123456789\n}").replace(
            "version 3\n    advert_int 0.2", ""
        ),
        quiet=5,
    ),
    Row(
        "strict-authentication",
        "vrrp_strict with authentication, as in keepalived's own example",
        block("global_defs", "vrrp_strict")
        + vrrp("version 2\nadvert_int 1\nauthentication {\nauth_type PASS\nauth_pass 1111\n}").replace(
            "version 3\n    advert_int 0.2", ""
        ),
        quiet=5,
    ),
    Row(
        "strict-no-nft",
        "vrrp_strict on a host without nft",
        block("global_defs", "vrrp_strict")
        + vrrp("version 2\nadvert_int 1").replace("version 3\n    advert_int 0.2", ""),
        ("without /usr/sbin/nft; start",),
        quiet=5,
        differs=OnPurpose(
            "an instance that must not accept packets waits until nft is there to drop them, and `check` says so",
            ("states", "addresses"),
        ),
    ),
    Row(
        "no-accept",
        "no_accept: packets to the address are dropped",
        vrrp("no_accept"),
        ("start", "lan: ping -c 1 -W 1 10.0.0.100 >/dev/null; echo $?", "stop"),
    ),
    Row("empty-unicast-peer", "unicast_peer is empty", vrrp("unicast_peer {\n}")),
    Row(
        "garp-groups",
        "An interface in two garp_groups",
        block("garp_group", "garp_interval 0.1", "interfaces {", "eth0", "eth1", "}")
        + block("garp_group", "garp_interval 0.2", "interface eth1")
        + vrrp(),
    ),
    Row(
        "unicast-prefix",
        "Addresses of peers with a prefix",
        vrrp("unicast_src_ip 10.0.0.1/24\nunicast_peer {\n10.0.0.2/24\n}"),
    ),
    Row(
        "preference-twice",
        "A rule with two preferences",
        block("static_rules", "from 192.0.2.0/26 table 100 preference 39 preference 10000") + vrrp(),
        ("start", "stop"),
    ),
    Row(
        "rule-no-preference",
        "A rule without a preference",
        block("static_rules", "from 192.0.2.0/26 table 100") + vrrp(),
        ("start", "stop"),
    ),
    Row("definition", "A block that is defined once and used twice", DEFINED % ""),
    Row(
        "definition-comment-line",
        "The same with a comment line in the definition",
        DEFINED % "#    use_vmac \\\n",
    ),
    Row("definition-empty-line", "The same with an empty line that is continued", DEFINED % "\\\n"),
    Row(
        "definition-comment-behind",
        "A continued line with a comment behind the backslash",
        "$VIP= \\\n    virtual_ipaddress { \\\n        10.0.0.100/24 \\     # the first\n        10.0.0.101/24 \\\n    }\n"
        + vrrp().partition("    virtual_ipaddress")[0]
        + "    $VIP\n}\n",
    ),
    Row("sequence", "~SEQ held in a definition: six instances on two interfaces", SEQUENCE, ("start", "stop")),
    Row("hash-variable", "${_HASH} begins a comment", "$T=${_HASH}\n" + vrrp("$T priority 77")),
    Row("instance-variable", "${_INSTANCE} without the word instance", vrrp(name="VI_${_INSTANCE}")),
    Row("undefined-variable", "A variable that is not defined", vrrp("priority $PRIORITY")),
    Row("include", "An included file", "include /run/more.conf\n", files={"more.conf": vrrp()}, plain=True),
    Row(
        "include-pattern",
        "include of a pattern that fits two files",
        "include /run/part-*.conf\n",
        files={"part-1.conf": vrrp(), "part-2.conf": vrrp(name="W", vrid=52, addresses="10.0.0.101/24")},
        plain=True,
    ),
    Row("include-missing", "include of a file that is not there", "include /run/none.conf\n" + vrrp()),
    Row(
        "notification-email-empty",
        "notification_email is empty",
        block("global_defs", "notification_email {", "}", "smtp_server 10.0.0.9") + vrrp(),
    ),
    Row(
        "script-unused",
        "A vrrp_script that nothing tracks, and whose file is not there",
        ROOT + block("vrrp_script unused", 'script "/run/none"') + vrrp(),
    ),
    Row("instance-no-interface", "An instance without an interface", vrrp().replace("    interface eth0\n", "")),
    Row(
        "default-interface",
        "The same with default_interface",
        block("global_defs", "default_interface eth0") + vrrp().replace("    interface eth0\n", ""),
    ),
    Row(
        "advert-int-version-2",
        "advert_int 0.5 with version 2",
        vrrp("version 2\nadvert_int 0.5").replace("version 3\n    advert_int 0.2", ""),
        quiet=5,
    ),
    Row(
        "net-namespace-instance",
        "instance NAME: pid files have other names",
        "instance blue\n" + vrrp(),
        ("start; ls /run /run/keepalived 2>/dev/null | grep -c 'blue'", "stop"),
    ),
)
