"""Somebody who counts what etcd has acknowledged: etcd-writer.py CERTIFICATES STOP-FILE ADDRESS...

CERTIFICATES is a folder with ca.crt, client.crt and client.key. Until STOP-FILE is there, a hundred
times a second: one new key, at the address that answered last, else at the next one, until one of them
acknowledges it. Then reads all of them back. Prints one JSON object.
"""

import base64
import http.client
import json
import os
import ssl
import sys
import time

PREFIX = '/davit-test/%d/' % time.time()
EVERY = 0.01


def text(value):
    return base64.b64encode(value.encode()).decode()


class Etcd:
    def __init__(self, folder, addresses):
        self.context = ssl.create_default_context(cafile=folder + '/ca.crt')
        self.context.load_cert_chain(folder + '/client.crt', folder + '/client.key')
        self.addresses = addresses
        self.connection = None

    def ask(self, path, body):
        if self.connection is None:
            self.connection = http.client.HTTPSConnection(self.addresses[0], 2379, timeout=3, context=self.context)
        try:
            self.connection.request('POST', path, json.dumps(body))
            response = self.connection.getresponse()
            answer = response.read()
            if response.status != 200:
                raise OSError('%d %s' % (response.status, answer[:200]))
            return json.loads(answer)
        except (OSError, http.client.HTTPException, ValueError):
            self.connection.close()
            self.connection = None
            self.addresses = self.addresses[1:] + self.addresses[:1]
            raise

    def patiently(self, path, body):
        until = time.time() + 120
        while True:
            try:
                return self.ask(path, body)
            except (OSError, http.client.HTTPException, ValueError):
                if time.time() > until:
                    raise
                time.sleep(0.02)


def main(folder, stop, *addresses):
    etcd = Etcd(folder, list(addresses))
    acknowledged, slowest, first = 0, 0, time.time()
    while not os.path.exists(stop):
        begun = time.time()
        etcd.patiently('/v3/kv/put', {'key': text('%s%08d' % (PREFIX, acknowledged)), 'value': text('x' * 100)})
        acknowledged += 1
        took = time.time() - begun
        slowest = max(slowest, took)
        time.sleep(max(0, first + acknowledged * EVERY - time.time()))  # what came late is made up for
    found = etcd.patiently('/v3/kv/range', {'key': text(PREFIX), 'range_end': text(PREFIX + '~'), 'keys_only': True})
    there = {base64.b64decode(each['key']).decode() for each in found.get('kvs', [])}
    lost = [each for each in range(acknowledged) if '%s%08d' % (PREFIX, each) not in there]
    print(json.dumps({'acknowledged': acknowledged, 'lost': lost, 'slowest_ms': int(slowest * 1000)}))


main(*sys.argv[1:])
