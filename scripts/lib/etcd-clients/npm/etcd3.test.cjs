// npm's etcd3. The argument has the URLs of three nodes, separated by commas.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const { Etcd3, EtcdLockFailedError } = require('etcd3');

const clients = process.argv[2].split(',').map((url) => new Etcd3({ hosts: url }));
const [a, b, c] = clients.map((client) => client.namespace('/npm/'));

async function until(condition) {
  while (!(await condition())) await sleep(20);
}

async function keys() {
  await a.put('k/1').value('one');
  await b.put('k/2').value(Buffer.from([0, 255]));
  assert.equal(await c.get('k/1').string(), 'one');
  assert.deepEqual(await c.get('k/2').buffer(), Buffer.from([0, 255]));
  assert.deepEqual(await c.getAll().prefix('k/').sort('Key', 'Descend').keys(), ['k/2', 'k/1']);
  assert.equal((await a.put('k/1').value('two').getPrevious()).value.toString(), 'one');
  assert.equal((await b.delete().prefix('k/')).deleted, '2');
  assert.equal(await c.get('k/1'), null);
}

async function transactions() {
  const create = (client) => client.if('once', 'Create', '==', 0).then(client.put('once').value('x')).commit();
  const results = await Promise.all([a, b, c].map(create));
  assert.equal(results.filter((result) => result.succeeded).length, 1);

  const add = (client) =>
    client.stm({ retries: 100 }).transact(async (tx) => tx.put('count').value(((await tx.get('count').number()) ?? 0) + 1));
  await Promise.all([a, b, c, a, b, c].map(add));
  assert.equal(await a.get('count').number(), 6);
}

async function watches() {
  const seen = [];
  const watcher = await c.watch().prefix('w/').withPreviousKV().create();
  watcher.on('put', (kv, previous) => seen.push(`put ${kv.key} ${kv.value} after ${previous?.value}`));
  watcher.on('delete', (kv, previous) => seen.push(`delete ${kv.key} after ${previous.value}`));
  await a.put('w/1').value('x');
  await a.put('unseen').value('x');
  await b.put('w/1').value('y');
  await a.delete().key('w/1');
  await until(() => seen.length >= 3);
  assert.deepEqual(seen, ['put w/1 x after undefined', 'put w/1 y after x', 'delete w/1 after y']);
  await watcher.cancel();
}

async function leases() {
  const lease = a.lease(600);
  await lease.put('leased').value('x');
  assert.equal((await b.get('leased').exec()).kvs[0].lease, await lease.grant());
  assert.equal((await lease.keepaliveOnce()).TTL, '600');
  await lease.revoke();
  assert.equal(await b.get('leased'), null);
}

async function locks() {
  const held = await a.lock('lock').ttl(600).acquire();
  await assert.rejects(b.lock('lock').acquire(), EtcdLockFailedError);
  await held.release();
  assert.equal(await b.lock('lock').do(() => 'done'), 'done');
}

async function elections() {
  const alice = clients[0].election('npm', 600).campaign('alice');
  await once(alice, 'elected');
  const observer = await clients[2].election('npm').observe();
  assert.equal(observer.leader(), 'alice');
  let isBobElected = false;
  const bob = clients[1].election('npm', 600).campaign('bob');
  bob.on('elected', () => (isBobElected = true));
  await until(async () => (await clients[2].getAll().prefix('election/npm/').count()) === 2);
  assert.equal(isBobElected, false);
  await alice.resign();
  await until(() => isBobElected && observer.leader() === 'bob');
  await observer.cancel();
  await bob.resign();
}

async function main() {
  for (const step of [keys, transactions, watches, leases, locks, elections]) {
    console.log(step.name);
    await step();
  }
  clients.forEach((client) => client.close());
  process.exitCode = 0;
}

process.exitCode = 1; // Node.js also exits if a promise is never settled
main();
