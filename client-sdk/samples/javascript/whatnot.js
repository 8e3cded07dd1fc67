'use strict'; // A small client: one session with commands, reads, locks and watches. core/src/main/protobuf/whatnot/v1/README.md explains it.
const { getRandomValues } = require('node:crypto');
const grpc = require('@grpc/grpc-js');
const file = `${__dirname}/../../../core/src/main/protobuf/whatnot/v1/whatnot.proto`;
const proto = require('@grpc/proto-loader').loadSync(file, { longs: String, enums: String, defaults: true, oneofs: true });
const { Whatnot } = grpc.loadPackageDefinition(proto).whatnot.v1;
const encode = proto['whatnot.v1.Request'].serialize, encodeReply = proto['whatnot.v1.WatchReply'].serialize;
const RETRY = ['UNAVAILABLE', 'RATE_LIMITED', 'TIMEOUT', 'RECOVERING'];
const now = () => performance.now(), sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const epochOf = (revision) => BigInt(revision) >> 44n;
const refusal = ({ code, message, retryAfter }) => Object.assign(new Error(`${code}: ${message}`), { code, retryAfter, refused: true });

class Client {
  constructor(endpoints, ttl = 10000) {
    const [high, low] = Array.from(getRandomValues(new BigUint64Array(2)), String);
    Object.assign(this, { endpoints, ttl, secret: { high, low }, sequence: 0, callId: 0, provenUntil: 0 });
    Object.assign(this, { calls: new Map(), unanswered: new Set(), leases: new Map(), ended: new Set() });
    this.run();
  }

  async run() { // One connection after another, until the session is over.
    for (let turn = 0; !this.over; turn++) {
      const waiting = this.setReady;
      this.ready = new Promise((resolve) => { this.setReady = resolve; });
      waiting?.(this.ready); // Who waited for the last connection waits for this one.
      await sleep(turn && 50);
      this.endpoint = this.endpoints[turn % this.endpoints.length];
      const stub = new Whatnot(this.endpoint, grpc.credentials.createInsecure()), stream = this.stream = stub.control();
      const lost = new Promise((_, reject) => stream.on('error', reject).on('end', () => reject(new Error('closed'))));
      stream.on('data', (reply) => this.receive(reply));
      await Promise.race([lost, this.keepAlive(stream)]).catch((e) => e.refused && !RETRY.includes(e.code) && this.end(e));
      this.calls.forEach(({ reject }) => reject(new Error('the connection is lost')));
      stream.cancel();
      stub.close();
    }
  }

  async keepAlive(stream) {
    const greeted = this.answer(0); // The first reply answers the hello.
    stream.write({ hello: { client: 'whatnot.js' } });
    await greeted;
    const { session, secret, ttl } = this;
    if (session) await this.call({ attach: { session, secret } });
    else this.session = (await this.call(this.request({ openSession: { secret, ttl, name: 'js' } }))).result.opened.session;
    while (this.stream === stream && !this.over) { // The first heartbeat at once: attaching does not prolong the session.
      if (this.provenUntil && now() > this.provenUntil) throw refusal({ code: 'SESSION_EXPIRED', message: 'no node confirmed the session in time' });
      const sent = now(), { result, time } = await this.call(this.request({ heartbeat: {} }));
      this.provenUntil = sent + (result.alive.deadline - time) * 0.99;
      this.setReady();
      await sleep(this.ttl / 3);
    }
  }

  receive({ revision, answers, pushes }) {
    if (this.session && epochOf(revision) > epochOf(this.session)) this.end(new Error('the cluster lost its state'));
    this.calls.get(0)?.resolve();
    for (const answer of answers) {
      const { refused } = answer.result, call = this.calls.get(Number(answer.id));
      if (refused) call?.reject(refusal(refused)); else call?.resolve(answer);
    }
    for (const { session, sequence, result } of pushes.filter((push) => push.session === this.session && !push.result.queued)) {
      if (result.refused) this.ended.add(sequence);
      if (sequence === '0') this.end(refusal(result.refused)); else this.leases.get(sequence)?.(result);
    }
  }

  end(why) {
    this.over = why;
    this.leases.forEach((tell) => tell({ refused: why }));
    this.stream.cancel();
    this.setReady();
  }

  // ---- calls
  answer(id) { // Fails when the call is refused, the connection is lost, or no answer comes before the next heartbeat.
    const answered = new Promise((resolve, reject) => this.calls.set(id, { resolve, reject }));
    const timer = setTimeout(() => this.calls.get(id).reject(new Error('no answer')), this.ttl / 3);
    return answered.finally(() => { clearTimeout(timer); this.calls.delete(id); });
  }
  call(kind) {
    const id = ++this.callId, answered = this.answer(id);
    this.stream.write({ calls: [{ id, ...kind }] });
    return answered;
  }
  request(command, sequence = 0, ended = []) {
    const mark = Math.min(this.sequence + 1, ...this.unanswered);
    return { request: encode({ session: this.session, sequence, mark, ended, ...command }) };
  }
  async send(kind) { // Until there is an answer that no retry would change.
    for (;;) {
      await this.ready;
      if (this.over) throw this.over;
      try { return (await this.call(kind())).result; } catch (e) {
        if (e.refused && !RETRY.includes(e.code)) throw e;
        await sleep(Number(e.retryAfter) || 50);
      }
    }
  }
  async command(command, sequence = ++this.sequence) { // Always under the same sequence, so that it takes effect once.
    const ended = [...this.ended];
    this.unanswered.add(sequence);
    const result = await this.send(() => this.request(command, sequence, ended)).finally(() => this.unanswered.delete(sequence));
    ended.forEach((end) => this.ended.delete(end));
    return result;
  }

  // ---- what users call
  async get(namespace, path) {
    return (await this.send(() => ({ read: { get: { namespace, path } } }))).found.element?.value.bytes.toString();
  }
  async put(namespace, path, text, lease) { // A write under a lock of one's own has to name its lease.
    const put = { namespace, path, value: { bytes: Buffer.from(text) }, lease: lease?.sequence };
    return (await this.command({ put })).written;
  }
  async lock(namespace, path, wait = 60000) { // Locks the path and everything below it.
    const sequence = ++this.sequence, lease = { sequence };
    const pushed = new Promise((resolve) => this.leases.set(`${sequence}`, (result) => {
      lease.lost ||= result.refused;
      resolve(result);
    }));
    const acquire = { namespace, targets: [{ path, scope: 'SCOPE_PREFIX' }], wait }, result = await this.command({ acquire }, sequence);
    const { granted, refused } = result.granted ? result : await pushed; // The push may have come before `queued`.
    if (refused) throw refusal(refused);
    return Object.assign(lease, { token: granted.token });
  }
  isHeld(lease) { return !lease.lost && now() < this.provenUntil; }
  async unlock(lease) {
    lease.lost = true;
    await this.command({ release: { lease: lease.sequence } });
    this.leases.delete(`${lease.sequence}`);
  }
  async close() {
    await this.command({ closeSession: {} }).catch(() => this.over); // Its end may be pushed before the answer comes.
    this.end(new Error('the client is closed'));
  }

  // Tells the elements at a path and below it, then each change. Goes on at another node after the last whole revision.
  async watch(namespace, path, listener) {
    for (let turn = 0, after = '0', compacted = 0; !this.over; turn++) {
      const stub = new Whatnot(this.endpoints[turn % this.endpoints.length], grpc.credentials.createInsecure()), stream = stub.watch();
      const initialState = after === '0' || compacted >= this.endpoints.length; // No node remembers what was missed.
      const start = { namespace, path, recursive: true, initialState, after: initialState ? 0 : after, credit: 1 << 20 };
      stream.write({ hello: { client: 'whatnot.js' }, calls: [{ watch: 1, start }] });
      let timer, parts = [];
      const heard = () => { clearTimeout(timer); timer = setTimeout(() => stream.destroy(), 3000); }; // Progress comes twice a second.
      heard();
      try {
        for await (const reply of stream) {
          heard();
          const { ended, state, events } = reply, part = state || events;
          if (this.over || ended) { compacted += ended?.refused.code === 'COMPACTED'; break; }
          if (!part) continue;
          stream.write({ calls: [{ watch: 1, credit: encodeReply(reply).length }] });
          parts.push(...(part.elements || part.events));
          if (!part.last) continue;
          if (BigInt(part.revision) < BigInt(after)) break; // This node is behind: it knows less than was told already.
          listener(part.revision, parts, !!state);
          [after, parts, compacted] = [part.revision, [], 0];
        }
      } catch { } // The connection is lost: the next node goes on.
      clearTimeout(timer);
      stream.on('error', () => {}).cancel();
      stub.close();
      await sleep(100);
    }
  }
}

module.exports = { Client };
