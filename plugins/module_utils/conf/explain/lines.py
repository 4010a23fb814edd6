# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about lines: words, braces, quotes, variables, includes."""

from __future__ import annotations

CATALOGUE = r"""
@ unknown-keyword
No release of keepalived has this keyword in this block. keepalived reports it and skips the line, and the whole
block if the line opens one. A typo can therefore disable a setting.
  global_defs {
-     rooter_id lb1
+     router_id lb1
  }

@ agent-word
lvs-agent has this keyword, but keepalived does not, and would report it as unknown. Put @lvs_agent before it,
which is keepalived's own prefix for lines that apply to one machine only: keepalived skips such a line, and the
agent always reads it. Every line of a block needs the prefix, including the closing brace.
Another spelling, such as @lvs-agent, names a host: both programs skip the line on all other hosts.
  virtual_server 10.0.0.1 80 {
      protocol TCP
      real_server 10.0.0.2 80 {
-         SIMPLETCP_CHECK {
-             receive "^220 "
-         }
+         @lvs_agent SIMPLETCP_CHECK {
+         @lvs_agent     receive "^220 "
+         @lvs_agent }
      }
  }

@ agent-block
keepalived skips each line with @lvs_agent separately, also lines with braces. If the first line of a block has the
prefix, all its lines and its closing brace need it too. If the first line has none, the closing brace must have
none either.
  virtual_server 10.0.0.1 80 {
      protocol TCP
      real_server 10.0.0.2 80 {
          @lvs_agent SIMPLETCP_CHECK {
-             receive "^220 "
-         }
+         @lvs_agent     receive "^220 "
+         @lvs_agent }
      }
  }

@ misplaced-keyword
The keyword exists, but belongs in another block. Often a brace before it is missing, or there is one too many.
- virtual_router_id 51
+ vrrp_instance VI_1 {
+     virtual_router_id 51
+ }

@ gone-keyword
Old documentation has this keyword, but keepalived has removed it. keepalived and lvs-agent report it and continue.
Delete the line.
  virtual_server 10.0.0.1 80 {
-     nat_mask 255.255.255.0
+     lvs_method NAT
  }

@ legacy-keyword
This is an old spelling that still works. The new keyword has exactly the same meaning, and is the one in the
documentation.
  virtual_server 10.0.0.1 80 {
-     lb_algo rr
+     lvs_sched rr
  }

@ legacy-value
This is an old name of a value. keepalived still accepts it, or happens to use a default with the same meaning. For
example, it does not know state SLAVE and therefore uses BACKUP.
  vrrp_instance VI_1 {
-     state SLAVE
+     state BACKUP
  }

@ extra-brace
There is a closing brace without an opening one. Either a block is closed twice, or its first line is wrong.
  global_defs {
  }
- }

@ unclosed-block
A block has no closing brace, so everything after it is read as part of the block. The reported line is derived
from the indentation, and may be wrong if the file is not indented.
- global_defs {
-     router_id lb1
+ global_defs {
+     router_id lb1
+ }

@ missing-brace
The keyword starts a block, but there is no '{' on its line or on the next one.
- vrrp_instance VI_1
-     state BACKUP
- }
+ vrrp_instance VI_1 {
+     state BACKUP
+ }

@ unexpected-brace
There is an opening brace without a keyword before it.
- {
- }
+ global_defs {
+ }

@ no-block
The keyword is followed by a block in braces, but it only accepts values on its own line.
  vrrp_instance VI_1 {
-     state {
-         BACKUP
-     }
+     state BACKUP
  }

@ too-deep
The blocks are nested much deeper than any keyword allows. Closing braces are probably missing.
- <DEEP>
+ global_defs {
+ }

@ open-quote
A quoted string does not end on its line. keepalived ignores the line, or uses the rest of it as the string.
  global_defs {
-     router_id "lb1
+     router_id "lb1"
  }

@ comment-in-word
Outside quotes, # and ! start a comment, even within a word. The password pa#ss becomes pa. If another machine has
it in quotes, the passwords differ. Put the value in quotes.
  vrrp_instance VI_1 {
      authentication {
-         auth_pass pa#ss
+         auth_pass "pa#ss"
      }
  }

@ continued-line
A backslash at the end of a line only continues definitions ($NAME=...). Otherwise the next line is a separate
line, in keepalived and in lvs-agent.
  global_defs {
-     router_id \
-         lb1
+     router_id lb1
  }

@ wrong-encoding
keepalived cannot read the file, for one of three reasons. If every second byte is NUL, the file was saved as UTF-16,
which some Windows editors call Unicode; save it as UTF-8. If its lines end with CR only, keepalived reads them as one
line. If it is binary data, you probably meant another file.
- g<NUL>l<NUL>o<NUL>b<NUL>a<NUL>l<NUL>_<NUL>d<NUL>e<NUL>f<NUL>s<NUL> <NUL>{<NUL>
- }<NUL>
+ global_defs {
+ }

@ nul-character
The line contains a NUL byte, and keepalived ignores it. The file is damaged or was saved as UTF-16.
  global_defs {
-     router_id l<NUL>b
+     router_id lb
  }

@ line-too-long
keepalived reads lines of up to 1022 characters and ignores longer ones.
  global_defs {
-     router_id <LONG>
+     router_id lb
  }

@ too-large
The file is larger than 32 MiB and is not read. It is probably not a configuration file.
- <HUGE>
+ # a comment

@ undefined-variable
${NAME} is not defined: there is no line $NAME=... before it. keepalived does not replace it, and its braces then
open a block.
+ $NAME=lb1
  global_defs {
      router_id ${NAME}
  }

@ recursive-variable
A variable contains itself, directly or through other variables. keepalived hangs when it reads this.
- $A=${A}
+ $A=lb1
  global_defs {
      router_id ${A}
  }

@ odd-character
The line contains a character that looks like another one or is invisible: a byte order mark at the start of the
file, a no-break space, a typographic quote or a long dash. They often come from editors and web pages. keepalived
treats them as letters. Inside double quotes they are allowed.
  global_defs {
-     router_id {left quote}lb1{right quote}
+     router_id "lb1"
  }

@ bad-sequence
~SEQ(VAR, START, STEP, END) TEXT repeats TEXT with increasing values of VAR; START and STEP are optional. ~SEQx
counts in hexadecimal. ~LST(VAR, A, B) TEXT repeats TEXT with each value of the list.
- ~SEQ(N, 1, 0, 9) instance i${N}
+ ~SEQ(N, 1, 1, 1) instance i${N}

@ expansion-limit
Variables and sequences would create more than 50,000 lines. keepalived would take a long time for that; lvs-agent
stops.
- ~SEQ(A,1,9999) ~SEQ(B,1,9999) instance x
+ ~SEQ(A,1,2) instance x

@ include-not-read
An included file is missing, is not a regular file, or cannot be read. keepalived continues with an incomplete
configuration; lvs-agent does not. A pattern with wildcards may match no file, except with includew and includea.
- include /nonexistent/file.conf
+ global_defs {
+ }

@ include-loop
A file includes itself, directly or through other files. keepalived repeats this until it cannot open any more
files.
- include loop.conf
+ global_defs {
+ }

@ include-limit
More than 5,000 files are included, or they are nested more than 50 levels deep.
- include many.conf
+ global_defs {
+ }
""".replace("{left quote}", "\u201c").replace("{right quote}", "\u201d")  # ansible-test wants no such quotes in files
