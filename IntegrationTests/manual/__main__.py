"""Runs the manual: README.md, cluster-configs/README.md and the pages under docs/.

    IntegrationTests/run manual                  every page, in about two minutes
    IntegrationTests/run manual backup rest      pages whose paths have one of these words
    IntegrationTests/run manual --program PATH   another program than .build/release/martlet

| in a page | what happens |
| --- | --- |
| block marked sh | it is run; the blocks of a page run in order, in one shell and one new directory |
| block marked cypher | its statements, which end with `;`, go to the server that the page has started at port 7474 |
| json or text after it | must have the form of what the block has printed: the same keys, or the same lines, with other numbers |
| block marked properties | the program reads it. With `# NAME.properties` as its first line it is a file for the commands |
| block marked python | with `# NAME.py` as its first line it is a file for the commands, whose `python` has Neo4j's driver |
| <!-- not run: REASON --> before a block | it is not run; the commands and options of `martlet` must exist all the same |
| <!-- exits with N --> before a block | its last command ends with that code |
| <!-- run: COMMAND -->, or lines of them | readers do not see it: what the page needs and does not show. `stop NAME` ends a server |
| <!-- transcript --> anywhere | cypher blocks go to the shell, which prints as at a terminal. Its tables and counts must have the very numbers shown, but for times and estimates |
| `martlet …` and settings within text | must exist |

Ports are exchanged for free ones, 10.0.0.N for 127.0.0.N. Servers and `backup --follow` go to the background, and the next
block waits until they serve. Ends with `docs: N passed, M failed`, and with the number that failed, at most 100.
"""

import sys

from manual import main

sys.exit(main.main(__doc__))
