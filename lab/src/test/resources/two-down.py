"""Somebody who sees two of a kind stopped at once: two-down.py CUTS STOP-FILE ADDRESS:PORT...

Until STOP-FILE is there, tries each port twenty times a second; those with the same port are of a kind. A host is
stopped while it refuses. One that has a file of its address in the folder CUTS has lost its power, until that file is
gone and it listens again; a stop beside it counts unless it may have been decided before. Prints one JSON object.
"""

import json
import os
import socket
import sys
import time

DECIDED_BEFORE = 10  # seconds from the guard's reading until a port is closed, on a busy machine


def look(address, port):
    try:
        socket.create_connection((address, int(port)), timeout=0.2).close()
        return 'up'
    except ConnectionRefusedError:
        return 'stopped'
    except OSError:
        return 'silent'


def main(cuts, stop, *targets):
    states = {tuple(target.split(':')): 'up' for target in targets}
    stops, failures, since = 0, [], {}
    while not os.path.exists(stop):
        for (address, port), before in list(states.items()):
            now = look(address, port)
            if os.path.exists(os.path.join(cuts, address)) or before == 'cut' and now != 'up':
                now = 'cut'
            if now == 'stopped' and before != 'stopped':
                stops += 1
                failures += [
                    '%.1f %s beside %s' % (time.time(), address, other[0])
                    for other, state in states.items()
                    if other[1] == port
                    and (state == 'stopped' or state == 'cut' and time.time() > since[other] + DECIDED_BEFORE)
                ]
            if now != before:
                since[address, port] = time.time()
            states[address, port] = now
        time.sleep(0.05)
    print(json.dumps({'stops': stops, 'failures': failures}))


main(*sys.argv[1:])
