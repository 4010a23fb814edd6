# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for vrrp_instance: VRID, election, authentication, addresses and unicast (RFC 9568, RFC 3768)."""

from __future__ import annotations

from ipaddress import ip_address
from typing import TYPE_CHECKING

from ..model import effective
from .context import first_of_name
from .strict import RULES as STRICT_RULES
from .weights import RULES as WEIGHT_RULES

if TYPE_CHECKING:
    from .. import model
    from ..kinds.fields import Declared
    from .context import RuleContext


def interfaces_are_named(context: RuleContext) -> None:
    """An instance needs an interface, or unicast with a source address."""
    for instance in context.document.vrrp_instances:
        if instance.interface == "lo":
            context.error("loopback-interface", "VRRP cannot run on the loopback interface", instance, "interface")
        if instance.interface is not None and instance.interface.startswith("$"):
            message = f"the variable {instance.interface[1:]} is not defined, so this name is used literally"
            context.warning("undefined-variable", message, instance, "interface")
        if instance.interface is not None or not context.lacks(instance, "interface"):
            if instance.vrf is not None:
                message = "vrf and interface exclude each other: keepalived ignores vrf"
                context.warning("contradiction", message, instance, "vrf")
            continue
        if not instance.unicast_peer:
            context.tolerated("missing-interface", f"vrrp_instance {instance.name} names no interface", instance)
        elif instance.unicast_src_ip is None and instance.mcast_src_ip is None:
            message = f"vrrp_instance {instance.name} has neither interface nor unicast_src_ip"
            context.tolerated("missing-interface", message, instance)


def virtual_routers_are_distinct(context: RuleContext) -> None:
    """Instances of one address family on an interface need different VRIDs, unless they have different unicast peers or
    multicast groups."""
    seen: dict[object, model.VrrpInstance] = {}
    for instance in first_of_name(context.document.vrrp_instances):
        if instance.virtual_router_id is None or instance.interface is None or instance.unicast_peer:
            continue
        group = effective.multicast_group(context.document, instance)
        identity = (instance.interface, instance.virtual_router_id, effective.family(instance), group)
        if identity in seen:
            other = seen[identity]
            message = f"VRID {identity[1]} on {identity[0]} is already used by vrrp_instance {other.name}"
            help_text = (
                f"see line {context.line(other, 'virtual_router_id')}; each virtual router "
                "needs its own VRID, from 1 to 255"
            )
            context.error("duplicate-vrid", message, instance, "virtual_router_id", help_text=help_text)
        seen.setdefault(identity, instance)


def unicast_routers_are_distinct(context: RuleContext) -> None:
    """Unicast instances with one VRID, interface and source address cannot tell the adverts of a common peer apart."""
    seen: dict[object, model.VrrpInstance] = {}
    for instance in first_of_name(context.document.vrrp_instances):
        vrid, source = instance.virtual_router_id, instance.unicast_src_ip or instance.mcast_src_ip
        for peer in instance.unicast_peer:
            other = seen.setdefault((instance.interface, vrid, source, peer.address), instance)
            if other is not instance:
                message = f"VRID {vrid} with the peer {peer.address} is already used by vrrp_instance {other.name}"
                help_text = "keepalived would not start; each virtual router needs its own VRID, from 1 to 255"
                context.warning("duplicate-vrid", message, instance, "virtual_router_id", help_text=help_text)
                break


def priorities_are_explicit(context: RuleContext) -> None:
    """With state MASTER and no priority, the priority is 255, which is only for the owner of the addresses."""
    for instance in context.document.vrrp_instances:
        if instance.state == "MASTER" and instance.priority is None and context.lacks(instance, "priority"):
            message = "without a priority, state MASTER means priority 255, the owner of the addresses"
            context.warning("owner-by-default", message, instance, "state", help_text="write a priority from 1 to 254")
        if instance.state == "BACKUP" and instance.priority == 255:
            message = "priority 255 makes the instance the owner of the addresses, which is never a backup"
            context.warning("owner-backup", message, instance, "priority")
        if instance.owner_ignore_adverts and effective.priority(instance) != 255:
            message = "owner_ignore_adverts needs priority 255: it is ignored"
            context.warning("useless-option", message, instance, "owner_ignore_adverts", word=0)


def preemption_is_consistent(context: RuleContext) -> None:
    """nopreempt and preempt_delay have no effect with state MASTER, for an address owner, or together."""
    for instance in context.document.vrrp_instances:
        master = effective.state(instance) == "MASTER"
        if instance.nopreempt and (master or effective.priority(instance) == 255):
            reason = "state MASTER" if master and effective.priority(instance) != 255 else "priority 255"
            message = f"nopreempt does not work with {reason}: it is ignored"
            context.warning("nopreempt-master", message, instance, "nopreempt", help_text="write state BACKUP", word=0)
        if instance.nopreempt and instance.preempt:
            message = "both preempt and nopreempt are set: the last one is used"
            context.warning("contradiction", message, instance, "preempt", word=0)
        if instance.preempt_delay:
            reason = "state MASTER" if master else "nopreempt" if instance.nopreempt else ""
            if reason:
                message = f"preempt_delay does not work with {reason}: it is ignored"
                context.warning("preempt-delay-ignored", message, instance, "preempt_delay")
        if instance.timer_expired_backup is not None and not instance.nopreempt:
            message = "timer_expired_backup needs nopreempt: it is ignored"
            context.warning("useless-option", message, instance, "timer_expired_backup", word=0)


def intervals_fit_the_version(context: RuleContext) -> None:
    """The advert interval is in whole seconds in version 2, and in hundredths up to 40.95 s in version 3 (RFC 9568,
    5.2.7)."""
    document = context.document
    for instance in document.vrrp_instances:
        version, seconds = effective.version(document, instance), instance.advert_int
        if version == 2 and effective.family(instance) == 6:
            message = "VRRP version 2 does not support IPv6"
            context.warning("version-2-ipv6", message, instance, "version", help_text="write version 3")
        if seconds is None:
            continue
        used = effective.advert_int(document, instance)
        if version == 3 and seconds > 40.95:
            message = f"version 3 does not support an interval of {seconds:g} s: 40.95 s is used"
            context.warning("advert-int-range", message, instance, "advert_int", help_text="at most 40.95")
        elif used != seconds:
            unit = "whole seconds" if version == 2 else "hundredths of a second"
            message = f"version {version} measures the interval in {unit}: {used:g} s is used"
            context.warning("advert-int-rounded", message, instance, "advert_int")


def authentication_works(context: RuleContext) -> None:
    """Report passwords that are truncated, ignored or without effect."""
    document = context.document
    for instance in document.vrrp_instances:
        authentication = instance.authentication
        if authentication is None or authentication.auth_type is None:
            continue
        if authentication.auth_pass is not None and len(authentication.auth_pass.encode("utf-8", "replace")) > 8:
            truncated = authentication.auth_pass[:8]
            message = "only the first 8 characters of the password are used"
            context.warning(
                "password-cut",
                message,
                authentication,
                "auth_pass",
                help_text=f"the other routers must use '{truncated}'",
            )
        reason = ""
        if instance.auth_hmac is not None:
            message = "authentication is ignored, because auth_hmac replaces it"
            context.warning("two-authentications", message, authentication, "auth_type")
            context.leave_out(authentication)
            continue
        if effective.version(document, instance) == 3:
            reason = "VRRP version 3 has no authentication"
        elif effective.strict(document, instance):
            reason = "strict mode does not allow authentication"
        elif authentication.auth_type == "AH" and effective.family(instance) == 6:
            reason = "AH is for IPv4 only"
        if reason:
            # PASS is sent in clear text, so it only protects against configuration mistakes
            find = context.error if authentication.auth_type == "AH" else context.warning
            message = f"{reason}, so the authentication block is ignored"
            find("authentication-dropped", message, authentication, "auth_type")
            context.leave_out(authentication)
        elif authentication.auth_type == "AH" and instance.state == "MASTER" and effective.priority(instance) != 255:
            message = "with AH an instance starts as BACKUP: it must hear a sequence number first"
            context.warning("ah-master", message, authentication, "auth_type", help_text="write state BACKUP")


def garp_sets_are_not_empty(context: RuleContext) -> None:
    """A set of gratuitous ARPs has one at least."""
    blocks: list[tuple[Declared, str]] = [(block, "") for block in context.document.vrrp_instances]
    blocks += [(block, "vrrp_") for block in (context.document.global_defs,) if block is not None]
    for block, prefix in blocks:
        for word in (f"{prefix}garp_master_repeat", f"{prefix}garp_master_refresh_repeat"):
            if getattr(block, word) == 0:
                message = f"{word}: keepalived does not accept 0, and sends one message"
                context.warning("zero-ignored", message, block, word, help_text="write 1 if that is intended")


def hmac_keys_exist(context: RuleContext) -> None:
    """The active key of auth_hmac must exist, or keepalived disables the authentication."""
    for instance in context.document.vrrp_instances:
        auth_hmac = instance.auth_hmac
        if auth_hmac is None or not auth_hmac.keys:
            continue
        key_ids = [one.id for one in auth_hmac.keys]
        for number in sorted({one for one in key_ids if key_ids.count(one) > 1}):
            context.error("duplicate-key", f"key {number} is defined twice: the first one is used", auth_hmac, "keys")
        if auth_hmac.active_key is None and context.lacks(auth_hmac, "active_key"):
            message = "active_key is missing: keepalived would run without any authentication"
            context.error("missing-keyword", message, auth_hmac, help_text=f"active_key {key_ids[0]}")
        elif auth_hmac.active_key is not None and auth_hmac.active_key not in key_ids:
            message = f"there is no key {auth_hmac.active_key}: keepalived would run without any authentication"
            id_list = ", ".join(str(one) for one in key_ids)
            context.error("unknown-key", message, auth_hmac, "active_key", help_text=f"the keys are {id_list}")
        if auth_hmac.anti_replay == "monotonic" and auth_hmac.time_window is not None:
            context.warning("useless-option", "anti_replay monotonic has no time window", auth_hmac, "time_window")


def addresses_fit(context: RuleContext) -> None:
    """An instance needs addresses. They must be valid, different, of one family, and fit into an advert."""
    document = context.document
    for instance in document.vrrp_instances:
        _families(context, instance)
        every = [item for item in instance.all_addresses if not _unusable(item)]
        has_invalid_list = not all(
            context.lacks(instance, word) for word in ("virtual_ipaddress", "virtual_ipaddress_excluded")
        )
        if not every and not instance.no_virtual_ipaddress:
            if effective.version(document, instance) == 3 or effective.strict(document, instance):
                message = f"vrrp_instance {instance.name} has no addresses: keepalived does not start it"
                context.tolerated("no-addresses", message, instance, help_text="write virtual_ipaddress { ADDRESS }")
            elif not has_invalid_list:
                message = f"vrrp_instance {instance.name} has no addresses"
                context.warning("no-addresses", message, instance, help_text="write virtual_ipaddress { ADDRESS }")
        if every and instance.no_virtual_ipaddress:
            message = "no_virtual_ipaddress is set, but the instance has addresses"
            context.warning("contradiction", message, instance, "no_virtual_ipaddress", word=0)
        for attribute in ("virtual_ipaddress", "virtual_ipaddress_excluded"):
            for position, item in enumerate(getattr(instance, attribute)):
                reason = _unusable(item)
                if reason:
                    message = f"{item.address} is {reason}"
                    context.tolerated("unusable-address", message, instance, attribute, item=position)
        room = 90 if effective.family(instance) == 6 else 255
        if len(instance.virtual_ipaddress) > room:
            message = f"an advert has room for {room} addresses: the others become virtual_ipaddress_excluded"
            context.warning("too-many-addresses", message, instance, "virtual_ipaddress", item=room)


def _families(context: RuleContext, instance: model.VrrpInstance) -> None:
    if not instance.virtual_ipaddress:
        return
    first = ":" in instance.virtual_ipaddress[0].address
    for position, item in enumerate(instance.virtual_ipaddress):
        if (":" in item.address) != first:
            message = f"{item.address} is not in the same address family as {instance.virtual_ipaddress[0].address}"
            help_text = "write it in virtual_ipaddress_excluded"
            context.tolerated(
                "family-mismatch", message, instance, "virtual_ipaddress", help_text=help_text, item=position
            )
    local = instance.virtual_ipaddress[0].address.lower().startswith(("fe8", "fe9", "fea", "feb"))
    if first and not local and not instance.unicast_peer:
        message = "the first IPv6 address should be link-local (RFC 9568 section 5.2.9)"
        if effective.strict(context.document, instance):  # keepalived reports it as a mistake, but uses the address
            context.tolerated("not-link-local", message, instance, "virtual_ipaddress", item=0, kept=True)
        else:  # both engines accept it from each other
            context.note("not-link-local", message, instance, "virtual_ipaddress", item=0)


def _unusable(item: model.VirtualAddress) -> str:
    try:
        where = ip_address(item.address.partition("%")[0])
    except ValueError:
        return "no address"
    if where.is_unspecified:
        return "the unspecified address"
    if where.is_multicast:
        return "a multicast address"
    if where.is_loopback:
        return "a loopback address"
    return "the broadcast address" if item.address == "255.255.255.255" else ""


def addresses_are_owned_once(context: RuleContext) -> None:
    """An address must not occur twice, in one instance or in two."""
    owners: dict[object, model.VrrpInstance] = {}
    for instance in first_of_name(context.document.vrrp_instances):
        for attribute in ("virtual_ipaddress", "virtual_ipaddress_excluded"):
            for position, item in enumerate(getattr(instance, attribute)):
                local = item.address.lower().startswith(("fe8", "fe9", "fea", "feb"))
                identity = (item.address, local and (item.dev or instance.interface))
                other = owners.get(identity)
                if other is not None and other is instance:
                    message = f"{item.address} is listed twice: keepalived ignores the second one"
                    context.warning("duplicate-address", message, instance, attribute, item=position)
                elif other is not None:
                    message = f"{item.address} is an address of vrrp_instance {other.name} too"
                    help_text = "two masters on different machines would both claim it"
                    context.warning("shared-address", message, instance, attribute, help_text=help_text, item=position)
                owners.setdefault(identity, instance)


def peers_fit(context: RuleContext) -> None:
    """Unicast peers must be other hosts, different, of the same family as the addresses, and have possible TTLs."""
    for instance in context.document.vrrp_instances:
        version6 = effective.family(instance) == 6
        own = (instance.unicast_src_ip, instance.mcast_src_ip)
        seen: set[str] = set()
        for position, peer in enumerate(instance.unicast_peer):
            where = peer.address
            if (":" in where) != version6:
                message = f"{where} is not in the same address family as the VIPs"
                context.tolerated("family-mismatch", message, instance, "unicast_peer", item=position)
            elif where in own:
                message = f"{where} is this machine's own address: it would send adverts to itself"
                context.warning("own-peer", message, instance, "unicast_peer", item=position)
            elif where in seen:
                context.warning("duplicate-peer", f"{where} is a peer already", instance, "unicast_peer", item=position)
            min_ttl, max_ttl = peer.min_ttl or 0, 255 if peer.max_ttl is None else peer.max_ttl
            if min_ttl > max_ttl:
                message = f"min_ttl {min_ttl} is above max_ttl {max_ttl}: every advert is dropped"
                context.error("ttl-range", message, instance, "unicast_peer", item=position)
            seen.add(where)
        _source(context, instance, version6=version6)


def _source(context: RuleContext, instance: model.VrrpInstance, *, version6: bool) -> None:
    for word in ("unicast_src_ip", "mcast_src_ip", "mcast_dst_ip"):
        where = getattr(instance, word)
        if where is not None and instance.virtual_ipaddress and (":" in where) != version6:
            message = f"{where} is not in the same address family as the VIPs"
            context.tolerated("family-mismatch", message, instance, word)
    if instance.unicast_peer:
        if instance.mcast_dst_ip is not None:
            context.warning("useless-option", "a multicast group is not used with unicast", instance, "mcast_dst_ip")
        return
    if not context.lacks(instance, "unicast_peer"):
        return
    if not context.lacks(instance, "unicast_peer", filled=False) and not instance.unicast_fault_no_peer:
        message = "unicast_peer is empty: keepalived sends multicast"
        context.warning("no-peers", message, instance, "unicast_peer", help_text="unicast_peer { ADDRESS }", word=0)
        return
    for word in ("unicast_src_ip", "check_unicast_src", "old_unicast_checksum", "unicast_ttl"):
        if getattr(instance, word) is not None and not instance.unicast_fault_no_peer:
            message = f"{word} without unicast_peer: keepalived sends multicast"
            context.warning("no-peers", message, instance, word, help_text="unicast_peer { ADDRESS }", word=0)
            return
    if instance.unicast_fault_no_peer:
        context.warning(
            "no-peers", "without unicast_peer the instance stays in FAULT", instance, "unicast_fault_no_peer"
        )


def vmac_words_need_a_vmac(context: RuleContext) -> None:
    """Options for a virtual MAC address have no effect without one."""
    for instance in context.document.vrrp_instances:
        if instance.use_vmac is not None and instance.use_ipvlan is not None:
            context.error("contradiction", "use_vmac and use_ipvlan exclude each other", instance, "use_ipvlan", word=0)
        if instance.use_vmac is None and instance.use_ipvlan is None and instance.vmac_xmit_base:
            context.warning("useless-option", "vmac_xmit_base needs use_vmac", instance, "vmac_xmit_base", word=0)
        if instance.use_vmac is not None and instance.promote_secondaries:
            message = "promote_secondaries is on for every virtual MAC address: it is ignored"
            context.warning("useless-option", message, instance, "promote_secondaries", word=0)
        if instance.accept and instance.no_accept:
            message = "both accept and no_accept are set: the last one is used"
            context.warning("contradiction", message, instance, "no_accept", word=0)
        word = "use_ipvlan" if instance.use_vmac is None else "use_vmac"
        if not instance.unicast_peer or getattr(instance, word) is None:
            continue
        if instance.interface is None:
            context.warning("useless-option", f"{word} needs interface: keepalived ignores it", instance, word, word=0)
        elif word == "use_vmac" and not instance.vmac_xmit_base:
            message = "unicast with use_vmac needs vmac_xmit_base: it is turned on"
            context.warning("implied-option", message, instance, word, word=0)


def names_of_vmacs_are_distinct(context: RuleContext) -> None:
    """Two instances cannot use the same VMAC interface."""
    seen: dict[str, str] = {}
    for instance in context.document.vrrp_instances:
        for word in ("use_vmac", "use_ipvlan"):
            value = getattr(instance, word)
            if value is None or value.name is None:
                continue
            if value.name in seen:
                message = f"{value.name} is already the interface of vrrp_instance {seen[value.name]}"
                context.tolerated(
                    "duplicate-interface", message, instance, word, kept=True
                )  # keepalived gives it another name
            seen.setdefault(value.name, instance.name)


RULES = (
    interfaces_are_named,
    virtual_routers_are_distinct,
    unicast_routers_are_distinct,
    priorities_are_explicit,
    preemption_is_consistent,
    intervals_fit_the_version,
    authentication_works,
    garp_sets_are_not_empty,
    hmac_keys_exist,
    addresses_fit,
    addresses_are_owned_once,
    peers_fit,
    *WEIGHT_RULES,
    vmac_words_need_a_vmac,
    names_of_vmacs_are_distinct,
    *STRICT_RULES,
)
