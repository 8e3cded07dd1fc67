'use strict'; // The smallest client that is of use: one session at one node. whatnot.js beside it survives the loss of a node.
const { getRandomValues } = require('node:crypto');
const grpc = require('@grpc/grpc-js');
const file = `${__dirname}/../../../core/src/main/protobuf/whatnot/v1/whatnot.proto`;
const proto = require('@grpc/proto-loader').loadSync(file, { longs: String, enums: String, defaults: true, oneofs: true });
const { Whatnot } = grpc.loadPackageDefinition(proto).whatnot.v1;
const failure = ({ code, message }) => Object.assign(new Error(`${code}: ${message}`), { code });

class Session {
  constructor(endpoint, ttl = 10000) { // Then await start().
    const [high, low] = Array.from(getRandomValues(new BigUint64Array(2)), String);
    Object.assign(this, { ttl, secret: { high, low }, callId: 0, sequence: 0, heldUntil: 0 });
    this.calls = new Map(); // Who waits for an answer, by the number of the call.
    this.queued = new Map(); // Who waits for a lock, by the sequence of the request.
    this.unanswered = new Set(); // Sequences; the node forgets its answers to those before the lowest.
    this.ended = []; // Requests for locks that have failed. The node remembers them until it is told that we know.
    this.stream = new Whatnot(endpoint, grpc.credentials.createInsecure()).control();
    this.stream.on('data', (reply) => this.receive(reply)).on('error', (e) => this.fail(e)).on('end', () => this.fail(new Error('closed')));
    this.stream.write({ hello: { client: 'small.js' } });
  }
  async start() {
    const openSession = { secret: this.secret, ttl: this.ttl, name: 'js' };
    this.id = (await this.call(this.request({ openSession }))).result.opened.session;
    await this.heartbeat();
    this.timer = setInterval(() => this.heartbeat().catch((e) => this.fail(e)), this.ttl / 3);
  }
  async heartbeat() { // Locks are surely held until the session may end: count from before the call, by your own clock.
    const sent = performance.now(), { result, time } = await this.call(this.request({ heartbeat: {} }));
    this.heldUntil = sent + (result.alive.deadline - time) * 0.99;
  }
  receive({ answers, pushes }) { // A push may come before the answer `queued` to the same request.
    for (const { id, time, result } of answers) {
      const call = this.calls.get(Number(id));
      this.calls.delete(Number(id));
      if (result.refused) call.reject(failure(result.refused)); else call.resolve({ time, result });
    }
    for (const { sequence, result } of pushes.filter((push) => push.session === this.id && !push.result.queued)) {
      if (sequence === '0') this.fail(failure(result.refused)); else this.queued.get(sequence)?.(result);
    }
  }
  fail(why) { // Without this stream nothing is known of the session: its locks are to be taken for lost.
    clearInterval(this.timer);
    this.heldUntil = 0;
    this.calls.forEach(({ reject }) => reject(why));
    this.queued.forEach((tell) => tell({ refused: { code: 'SESSION_LOST', message: why.message } }));
    this.stream.cancel();
  }
  call(kind) {
    const id = ++this.callId;
    this.stream.write({ calls: [{ id, ...kind }] });
    return new Promise((resolve, reject) => this.calls.set(id, { resolve, reject }));
  }
  request(command, sequence = 0) {
    const mark = Math.min(this.sequence + 1, ...this.unanswered), ended = this.ended.splice(0);
    return { request: proto['whatnot.v1.Request'].serialize({ session: this.id, sequence, mark, ended, ...command }) };
  }
  async command(command, sequence = ++this.sequence) {
    this.unanswered.add(sequence);
    return (await this.call(this.request(command, sequence)).finally(() => this.unanswered.delete(sequence))).result;
  }
  async get(namespace, path) {
    return (await this.call({ read: { get: { namespace, path } } })).result.found.element?.value.bytes.toString();
  }
  put(namespace, path, text, lease) { return this.command({ put: { namespace, path, value: { bytes: Buffer.from(text) }, lease } }); }
  async lock(namespace, path, wait = 60000) { // Locks the path and everything below it. Returns the number of the lease.
    const lease = ++this.sequence, pushed = new Promise((resolve) => this.queued.set(`${lease}`, resolve));
    const answer = await this.command({ acquire: { namespace, targets: [{ path, scope: 'SCOPE_PREFIX' }], wait } }, lease);
    const { refused } = answer.granted ? answer : await pushed;
    this.queued.delete(`${lease}`);
    if (!refused) return lease;
    this.ended.push(lease);
    throw failure(refused);
  }
  isHeld() { return performance.now() < this.heldUntil; } // All locks last as long as their session.
  unlock(lease) { return this.command({ release: { lease } }); }
  async close() { // The end of the session may be pushed before the answer comes.
    try { await this.command({ closeSession: {} }); } catch (e) { if (e.code !== 'SESSION_EXPIRED') throw e; } finally { this.fail(new Error('closed')); }
  }
}
module.exports = { Session };
