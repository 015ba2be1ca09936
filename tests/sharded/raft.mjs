// Raft for one shard, without snapshots or changes of members.

/** Timeouts count heartbeats, so a process that was not scheduled for a while does not call an election at once. */
const HEARTBEAT_MS = 60;
const ELECTION_HEARTBEATS = 5;
/** A leader steps down after this many heartbeats without a majority. If it can still send, no follower would stand. */
const LONELY_HEARTBEATS = 50;
/** How long a leader collects entries and reads for one message. This also limits the load on the processor. */
const BATCH_MS = 3;
const MAX_BATCH = 200;

export class Raft {
  role = 'follower';
  leader = null;
  commit = 0;
  #heartbeatsLeft;
  #votes = new Set();
  /** What the leader knows about each follower, by name. */
  #followers = new Map();
  /** The callbacks of proposed entries, by index. */
  #proposals = new Map();
  /** The callbacks that wait until a majority has answered their round of messages. */
  #confirmations = [];
  #round = 0;
  #heartbeats = 0;
  #isBatching = false;

  /** `replica` has the methods `apply`, `reset`, `lead` and `resign`. `send` may lose a message. */
  constructor({ machine, peers, journal, bugs, replica, send }) {
    Object.assign(this, { machine, peers, journal, bugs, replica });
    this.send = (peer, message) => journal.whenDurable(() => send(peer, message));
    this.#restartTimer();
    machine.every(HEARTBEAT_MS, () => this.#tick());
  }

  receive(from, message) {
    if (message.term > this.journal.term) this.#follow(message.term);
    if (message.type === 'vote') this.#vote(from, message);
    else if (message.type === 'append') this.#append(from, message);
    else if (message.term < this.journal.term) return;
    else if (message.type === 'voted') this.#countVote(from);
    else this.#countAppend(from, message);
  }

  /** Appends a command to the leader's log, and resolves to its result. Never settles if the leader is deposed. */
  propose(command) {
    const { journal } = this;
    journal.save({ index: journal.last + 1, entries: [{ term: journal.term, command }] });
    this.#broadcastSoon();
    return new Promise((resolve) => this.#proposals.set(journal.last, resolve));
  }

  /** Resolves once a majority has shown that this node still led when it was called. Otherwise it never settles. */
  confirm() {
    this.#broadcastSoon();
    return new Promise((resolve) => this.#confirmations.push({ round: ++this.#round, resolve }));
  }

  #tick() {
    if (this.role === 'leader') this.#beat();
    else if (--this.#heartbeatsLeft === 0) this.#stand();
  }

  #beat() {
    const unanswered = ++this.#heartbeats - this.#reachedByMajority('heardAt');
    if (unanswered > LONELY_HEARTBEATS) this.#follow(this.journal.term + 1);
    else this.#broadcast();
  }

  #restartTimer() {
    this.#heartbeatsLeft = ELECTION_HEARTBEATS + this.machine.random(ELECTION_HEARTBEATS);
  }

  /** Returns the highest value that a majority has reached, given that the leader is ahead of every follower. */
  #reachedByMajority(field) {
    const values = [...this.#followers.values()].map((follower) => follower[field]);
    return values.sort((a, b) => b - a)[Math.ceil(values.length / 2) - 1];
  }

  #follow(term) {
    if (this.role === 'leader') {
      this.#proposals.clear();
      this.#confirmations = [];
      this.#restartTimer();
      this.replica.resign();
    }
    this.journal.save({ term, vote: null });
    Object.assign(this, { role: 'follower', leader: null });
  }

  #stand() {
    const { last, log } = this.journal;
    const term = this.journal.term + 1;
    this.journal.save({ term, vote: this.machine.node });
    Object.assign(this, { role: 'candidate', leader: null });
    this.#votes = new Set([this.machine.node]);
    this.#restartTimer();
    for (const peer of this.peers) this.send(peer, { type: 'vote', term, last, lastTerm: log[last].term });
  }

  #vote(candidate, { term, last, lastTerm }) {
    const { journal } = this;
    const isFree = term === journal.term && (journal.vote ?? candidate) === candidate;
    const ownLastTerm = journal.log[journal.last].term;
    const isUpToDate = lastTerm === ownLastTerm ? last >= journal.last : lastTerm > ownLastTerm;
    if (!isFree || !isUpToDate) return;
    journal.save({ term, vote: candidate });
    this.#restartTimer();
    this.send(candidate, { type: 'voted', term });
  }

  #countVote(voter) {
    if (this.role !== 'candidate') return;
    this.#votes.add(voter);
    if (2 * this.#votes.size <= this.peers.length + 1) return;
    Object.assign(this, { role: 'leader', leader: this.machine.node });
    const follower = { next: this.journal.last + 1, match: 0, round: 0, heardAt: this.#heartbeats };
    for (const peer of this.peers) this.#followers.set(peer, { ...follower });
    this.#broadcast();
    this.replica.lead();
  }

  #broadcastSoon() {
    if (this.#isBatching) return;
    this.#isBatching = true;
    this.machine.after(BATCH_MS, () => {
      this.#isBatching = false;
      if (this.role !== 'leader') return;
      const isAsynchronous = this.bugs.has('ack-before-replication');
      // An asynchronous leader leaves the entries for the next heartbeat.
      this.#broadcast(isAsynchronous ? 0 : MAX_BATCH);
      if (isAsynchronous) this.#commitTo(this.journal.last);
    });
  }

  #broadcast(maxEntries = MAX_BATCH) {
    for (const peer of this.peers) this.#replicate(peer, maxEntries);
  }

  /** Sends the next entries, and assumes that they will arrive. */
  #replicate(peer, maxEntries) {
    const { term, log } = this.journal;
    const follower = this.#followers.get(peer);
    const before = follower.next - 1;
    const entries = log.slice(follower.next, follower.next + maxEntries);
    const progress = { term, commit: this.commit, round: this.#round };
    this.send(peer, { type: 'append', ...progress, before, beforeTerm: log[before].term, entries });
    follower.next += entries.length;
  }

  #append(leader, message) {
    const { term, round } = message;
    if (term < this.journal.term) return this.send(leader, { type: 'appended', term: this.journal.term, round: 0 });
    Object.assign(this, { role: 'follower', leader });
    this.#restartTimer();
    this.send(leader, { type: 'appended', term, round, ...this.#store(message) });
  }

  /** Returns `{ match }`, the index up to which the logs now agree, or `{ retry }`, the index to send next. */
  #store({ commit, before, beforeTerm, entries }) {
    const { log, last } = this.journal;
    if (before > last) return { retry: last + 1 };
    if (log[before].term !== beforeTerm) return { retry: log.findIndex(({ term }) => term === log[before].term) };
    const known = entries.findIndex(({ term }, i) => log[before + 1 + i]?.term !== term);
    if (known >= 0) this.#overwrite(before + 1 + known, entries.slice(known));
    const match = before + entries.length;
    this.#commitTo(Math.min(commit, match));
    return { match };
  }

  #overwrite(index, entries) {
    this.journal.save({ index, entries });
    if (index > this.commit) return;
    // Only ack-before-replication applies entries that can still be replaced.
    this.commit = 0;
    this.replica.reset();
  }

  #countAppend(peer, { round, match = 0, retry = Infinity }) {
    if (this.role !== 'leader') return;
    const { log, term } = this.journal;
    const follower = this.#followers.get(peer);
    follower.heardAt = this.#heartbeats;
    follower.round = Math.max(follower.round, round);
    follower.match = Math.max(follower.match, match);
    follower.next = Math.max(follower.match + 1, Math.min(follower.next, retry));
    if (retry < log.length) this.#broadcastSoon();
    const stored = this.#reachedByMajority('match');
    if (log[stored].term === term) this.#commitTo(stored);
    const confirmed = this.#reachedByMajority('round');
    while (this.#confirmations[0]?.round <= confirmed) this.#confirmations.shift().resolve();
  }

  #commitTo(index) {
    while (this.commit < index) {
      const result = this.replica.apply(this.journal.log[++this.commit].command);
      this.#proposals.get(this.commit)?.(result);
      this.#proposals.delete(this.commit);
    }
  }
}
