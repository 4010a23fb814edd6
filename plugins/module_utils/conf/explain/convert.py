# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of what `lvs-agent convert` says; the examples are lines of the other tools' files."""

from __future__ import annotations

CATALOGUE = r"""
@ old-refused
The tool for which the file was written stops at this line, so the file was never in use in this form. Fix the
line, or convert the file that was in use.
- quiescent=yes # keep them
+ quiescent=yes

@ old-meaning
The tool interprets this line differently than one would expect. The converted file does the same as the tool did. If
you want the other meaning, write the line as the help shows.
- virtual=10.0.0.1
+ virtual=10.0.0.1:80
          real=10.0.0.2:80 gate

@ carried-differently
The converted file does almost the same as the tool did. The message describes the difference. With `--to short`, it
can be a default that the short form has for a keyword which your file leaves out.
  virtual=10.0.0.1:80
          real=10.0.0.2:80 gate
-         httpmethod=HEAD
+         checktype=connect

@ not-carried
Neither keepalived nor lvs-agent has this function. The help names the closest alternative.
- callback="/usr/local/bin/copy-to-peer"
+ checkinterval=10

@ needs-an-answer
The converted file needs a value that the original does not contain. A value was chosen; check that it is right.
- -A -t 10.0.0.1:80 -s rr
- -a -t 10.0.0.1:80 -r 10.0.0.2:80 -g -w 1
+ virtual=10.0.0.1:80
+         real=10.0.0.2:80 gate
+         checktype=connect

@ kept-as-keywords
With `--to short`, this block stays in the long form, beside the short form, and does what it did. The message says why
the short form does not fit it.
  virtual=10.0.0.1:80
          real=10.0.0.2:80 gate
-         checktype=on
+         checktype=connect

@ old-unused
You can ignore this line. It has no meaning for a director that runs as a service, or it only states the default.
- supervised=yes
+ checkinterval=10
"""
