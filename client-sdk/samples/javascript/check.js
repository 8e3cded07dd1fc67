'use strict'; // Runs small.js and whatnot.js against the cluster of scripts/cluster, and kills the node that a client is connected to.
const assert = require('node:assert');
const { execFileSync } = require('node:child_process');
const { readFileSync } = require('node:fs');
const { Session } = require('./small.js');
const { Client } = require('./whatnot.js');

const scripts = `${__dirname}/../../../scripts`;
const nodes = readFileSync(`${process.env.WHATNOT_CLUSTER_DIR}/nodes`, 'utf8').trim().split('\n').map((line) => line.split(' '));
const endpoints = nodes.map(([, endpoint]) => endpoint);
const until = async (what, holds) => {
  for (const end = Date.now() + 60000; !holds(); await new Promise((resolve) => setTimeout(resolve, 20))) {
    assert(Date.now() < end, `not within a minute: ${what}`);
  }
  console.log(`ok: ${what}`);
};

const small = async () => {
  const ann = new Session(endpoints[0], 60000), bob = new Session(endpoints[1], 60000);
  await Promise.all([ann.start(), bob.start()]);
  await ann.put('small', '/greeting', 'hello');
  assert.equal(await bob.get('small', '/greeting'), 'hello');
  assert.equal(await bob.get('small', '/nothing'), undefined);

  const first = await ann.lock('small', '/work');
  await ann.put('small', '/work/1', 'done by ann', first);
  await assert.rejects(bob.put('small', '/work/1', 'stolen'), { code: 'LOCKED' });
  await assert.rejects(bob.lock('small', '/work', 50), { code: 'LOCK_TIMEOUT' });
  let second;
  const waiting = bob.lock('small', '/work').then((lease) => { second = lease; });
  await ann.put('small', '/work/1', 'still by ann', first);
  assert.equal(second, undefined);
  await ann.unlock(first);
  await waiting;
  assert(bob.isHeld());
  await bob.unlock(second);
  await Promise.all([ann.close(), bob.close()]);
  assert(!bob.isHeld());
  for (let turn = 0; turn < 60; turn++) { // The push that a session has ended races with the answer to its close.
    const session = new Session(endpoints[turn % endpoints.length], 60000);
    await session.start();
    await session.close();
  }
  console.log('ok: the small client');
};

process.exitCode = 1; // Unless all of it has run.
(async () => {
  await small();
  const ttl = 60000; // A busy machine may be without a leader for a while.
  const ann = new Client(endpoints, ttl), bob = new Client([...endpoints].reverse(), ttl);
  const seen = new Map();
  const watching = ann.watch('sample', '/', (revision, changes) => {
    changes.forEach(({ path, value }) => value && seen.set(path, value.bytes.toString()));
  });

  await ann.put('sample', '/greeting', 'hello');
  assert.equal(await bob.get('sample', '/greeting'), 'hello');
  assert.equal(await bob.get('sample', '/nothing'), undefined);
  await until('the watch tells what was put', () => seen.get('/greeting') === 'hello');

  const first = await ann.lock('sample', '/work');
  assert(ann.isHeld(first));
  await assert.rejects(bob.put('sample', '/work/1', 'stolen'), { code: 'LOCKED' });
  let second;
  const waiting = bob.lock('sample', '/work').then((lease) => { second = lease; });
  await ann.put('sample', '/work/1', 'done by ann', first);
  assert.equal(second, undefined);

  const killed = nodes.find(([, endpoint]) => endpoint === bob.endpoint)[0];
  execFileSync(`${scripts}/cluster`, ['kill', killed], { stdio: 'inherit' });
  await until(`bob goes on at another node than ${killed}`, () => bob.endpoint !== endpoints[nodes.findIndex(([id]) => id === killed)]);
  await ann.unlock(first);
  await until('bob, who kept his place in the queue, has the lock', () => second);
  await waiting;
  assert(BigInt(second.token) > BigInt(first.token));
  await bob.put('sample', '/work/1', 'done by bob', second);
  await until('the watch goes on', () => seen.get('/work/1') === 'done by bob');
  await bob.unlock(second);

  await Promise.all([ann.close(), bob.close()]);
  await watching;
  console.log('the JavaScript client works');
  process.exit(0);
})().catch((e) => { console.error(e); process.exit(1); });
