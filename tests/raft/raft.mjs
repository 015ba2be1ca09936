// Raft as in the paper, without snapshots or changes of members. Each use of `bugs` plants one mistake.
import { performance } from 'node:perf_hooks';
import { clearTimeout, setImmediate, setInterval, setTimeout } from 'node:timers';

/** The longest lease, as a part of the shortest election timeout. */
const LONGEST_LEASE = 0.9;

export class Raft {
  role = 'follower';
  leader = null;
  commit = 0;
  isDeadlocked = false;
  #applied = 0;
  #heardAt = -Infinity;
  #timer;
  #votes = new Set();
  /** What the leader knows about each follower. */
  #followers = new Map();
  /** The callbacks of proposed entries, by index. */
  #proposed = new Map();
  /** Reads that wait until a majority has answered their round of messages. */
  #reads = [];
  /** Reads that wait until this node has applied an index. */
  #behind = [];
  #round = 0;
  /** Until when the leader may answer reads by itself, on the clock of `#leaseNow`. */
  #leaseEnd = -Infinity;
  #flushing = false;

  /** `apply` executes a command and returns its result. `send` may lose a message. */
  constructor({ name, peers, options, disk, send, apply, say }) {
    Object.assign(this, { name, peers, options, disk, send, apply, say, bugs: new Set(options.bugs) });
    if (this.bugs.has('forget-vote-at-restart')) disk.vote = null;
    // Before a restart, this node may have confirmed a lease that is still running.
    if (this.#usesLease) this.#heardAt = performance.now();
    this.#restartTimer();
    setInterval(() => this.#broadcast(true), options.electionMs / 4);
    if (options.checkQuorum) setInterval(() => this.#checkQuorum(), 2 * options.electionMs);
  }

  /** Handles a message from a peer, and returns the reply if there is one. */
  receive(message) {
    const { type, term, pre, granted, sentAt } = message;
    if (type === 'vote' && (pre || this.options.checkQuorum || this.#usesLease) && this.#hasLeader()) return undefined;
    // A pre-vote is about a term that has not begun.
    if (term > this.disk.term && !(pre && (type === 'vote' || granted))) this.#follow(term, null);
    if (type === 'vote') return { type: 'voted', pre, ...this.#vote(message) };
    if (type === 'append') return { type: 'appended', term: this.disk.term, sentAt, ...this.#append(message) };
    return type === 'voted' ? this.#countVote(message) : this.#countAppend(message);
  }

  /** Executes a command on the leader, and calls `done` with `{ error }`, or `{ value }` and a read's `index`. */
  submit(command, done) {
    if (this.role !== 'leader') return done({ error: 'not-leader' });
    const { log, term } = this.disk;
    // A leader knows what is committed only after it has committed an entry of its own.
    const skipsLog = command.f === 'read' && this.options.reads !== 'log' && log[this.commit]?.term === term;
    if (skipsLog && this.#leaseNow() < this.#leaseEnd) return done({ value: this.apply(command), index: this.commit });
    if (skipsLog) this.#reads.push({ round: ++this.#round, command, done });
    else this.#proposed.set(this.#propose(command), done);
    if (this.#flushing) return;
    this.#flushing = true;
    setImmediate(() => {
      this.#flushing = false;
      this.#broadcast(false);
    });
  }

  whenApplied(index, run) {
    if (index <= this.#applied) run();
    else this.#behind.push([index, run]);
  }

  get #usesLease() {
    return this.options.leaseMs > 0;
  }

  #leaseNow() {
    return this.bugs.has('wall-clock-lease') ? Date.now() : performance.now();
  }

  /**
   * After a message from the leader, a follower refuses to vote for `electionMs`. The lease therefore starts when the
   * leader sent the latest message that a majority has confirmed.
   */
  #renewLease() {
    const times = [...this.#followers.values()].map(({ sentAt }) => sentAt).sort((a, b) => b - a);
    const confirmedAt = times[((times.length + 1) >> 1) - 1];
    this.#leaseEnd = confirmedAt + Math.min(this.options.leaseMs, LONGEST_LEASE * this.options.electionMs);
  }

  #isMajority(others) {
    return 2 * (others + 1) > this.peers.length + 1;
  }

  #majorityOf(test) {
    return this.#isMajority([...this.#followers.values()].filter(test).length);
  }

  #hasLeader() {
    return this.role === 'leader' || performance.now() - this.#heardAt < this.options.electionMs;
  }

  #restartTimer() {
    clearTimeout(this.#timer);
    const ms = this.options.electionMs * (1 + Math.random());
    this.#timer = setTimeout(() => this.#stand(this.options.preVote), ms);
  }

  #become(role, leader) {
    if (role !== this.role || leader !== this.leader) {
      const { term, last, log } = this.disk;
      const of = role === 'follower' && leader !== null ? ` of ${leader}` : '';
      this.say(`${role}${of} in term ${term}, log ends at ${last} in term ${log[last].term}, commit ${this.commit}`);
    }
    Object.assign(this, { role, leader });
  }

  #follow(term, leader) {
    if (term > this.disk.term) this.disk.save({ term, vote: null });
    else if (this.bugs.has('forget-vote-in-term') && this.disk.vote !== null) this.disk.save({ term, vote: null });
    if (this.role === 'leader') {
      for (const done of this.#proposed.values()) done({ error: 'deposed' });
      for (const { done } of this.#reads.splice(0)) done({ error: 'not-leader' });
      this.#proposed.clear();
      this.isDeadlocked = this.bugs.has('deadlock-at-step-down');
      if (!this.bugs.has('no-timer-after-step-down')) this.#restartTimer();
    }
    this.#become('follower', leader);
  }

  #stand(pre) {
    const { last, log } = this.disk;
    const term = this.disk.term + 1;
    if (!pre) this.disk.save({ term, vote: this.name });
    this.#become(pre ? 'pre-candidate' : 'candidate', null);
    this.#votes.clear();
    this.#restartTimer();
    for (const peer of this.peers) this.send(peer, { type: 'vote', pre, term, last, lastTerm: log[last].term });
  }

  #vote({ from, pre, term, last, lastTerm }) {
    const { disk } = this;
    const isFree = term > disk.term || (term === disk.term && (disk.vote ?? from) === from);
    if (!isFree || (lastTerm - disk.log[disk.last].term || last - disk.last) < 0)
      return { term: disk.term, granted: false };
    if (!pre) {
      disk.save({ term, vote: from });
      this.say(`voted for ${from} in term ${term}`);
      this.#restartTimer();
    }
    return { term, granted: true };
  }

  #countVote({ from, pre, term, granted }) {
    if (!granted || this.role !== (pre ? 'pre-candidate' : 'candidate')) return;
    if (term !== this.disk.term + (pre ? 1 : 0) && !this.bugs.has('count-old-votes')) return;
    if (!this.#isMajority(this.#votes.add(from).size)) return;
    if (pre) this.#stand(false);
    else this.#lead();
  }

  #lead() {
    clearTimeout(this.#timer);
    this.#become('leader', this.name);
    const next = this.disk.last + 1;
    for (const name of this.peers)
      this.#followers.set(name, { name, next, match: 0, round: 0, heard: true, sentAt: -Infinity });
    this.#leaseEnd = -Infinity;
    this.#broadcast(true);
    if (!this.options.noop) return;
    this.#propose(null);
    this.#broadcast(false);
  }

  #checkQuorum() {
    if (this.role === 'leader' && !this.#majorityOf(({ heard }) => heard)) this.#follow(this.disk.term, null);
    for (const follower of this.#followers.values()) follower.heard = false;
  }

  #propose(command) {
    this.disk.save({ index: this.disk.last + 1, entries: [{ term: this.disk.term, command }] });
    return this.disk.last;
  }

  #broadcast(isHeartbeat) {
    if (this.role !== 'leader') return;
    for (const follower of this.#followers.values())
      if (isHeartbeat || this.options.sending !== 'lockstep' || !follower.busy) this.#replicate(follower);
  }

  #replicate(follower) {
    const { term, log } = this.disk;
    const before = follower.next - 1;
    const entries = log.slice(follower.next, follower.next + this.options.batch);
    const state = { term, commit: this.commit, round: this.#round, sentAt: this.#leaseNow() };
    this.send(follower.name, { type: 'append', ...state, before, beforeTerm: log[before].term, entries });
    follower.busy = true;
    if (this.options.sending === 'pipelined') follower.next += entries.length;
  }

  #append({ from, term, commit, round, before, beforeTerm, entries }) {
    const { disk } = this;
    if (term < disk.term) return { stale: true };
    this.#follow(term, from);
    this.#heardAt = performance.now();
    this.#restartTimer();
    if (before > disk.last) return { round, retry: disk.last + 1 };
    const conflict = disk.log[before].term;
    if (conflict !== beforeTerm) return { round, conflict, retry: disk.log.findIndex((old) => old.term === conflict) };
    const known = entries.findIndex((entry, i) => disk.log[before + 1 + i]?.term !== entry.term);
    if (known >= 0) {
      const index = before + 1 + known;
      if (index <= disk.last && !this.bugs.has('keep-stale-entries')) disk.save({ length: index });
      disk.save({ index, entries: entries.slice(known) });
    }
    const match = before + entries.length;
    this.#commitTo(Math.min(commit, match));
    return { round, match: this.bugs.has('match-whole-log') ? disk.last : match };
  }

  #countAppend({ from, term, stale, round, sentAt, match, conflict, retry }) {
    if (this.role !== 'leader' || term !== this.disk.term || stale) return;
    const { log, last } = this.disk;
    const follower = this.#followers.get(from);
    const { next, match: matched } = follower;
    Object.assign(follower, { busy: false, heard: true, round: Math.max(follower.round, round), sentAt });
    if (this.#usesLease) this.#renewLease();
    if (match === undefined) {
      const shared = conflict === undefined ? -1 : log.findLastIndex((entry) => entry.term === conflict);
      follower.next = Math.min(next, shared < 0 ? retry : shared + 1);
    } else {
      follower.match = Math.max(matched, match);
      follower.next = Math.max(next, Math.min(match, last) + 1);
    }
    this.#advance();
    const isLockstep = this.options.sending === 'lockstep';
    const moved = follower.next !== next || follower.match !== matched;
    if (isLockstep ? follower.next <= last || follower.round < this.#round : moved && follower.next <= last)
      this.#replicate(follower);
  }

  #advance() {
    const { log, last, term } = this.disk;
    const matches = [last, ...[...this.#followers.values()].map(({ match }) => Math.min(match, last))];
    const stored = matches.sort((a, b) => b - a)[matches.length >> 1];
    if (log[stored].term === term || this.bugs.has('commit-old-entries')) this.#commitTo(stored);
    while (this.#reads.length > 0 && this.#majorityOf(({ round }) => round >= this.#reads[0].round)) {
      const { command, done } = this.#reads.shift();
      done({ value: this.apply(command), index: this.commit });
    }
  }

  #commitTo(index) {
    this.commit = Math.max(this.commit, index);
    while (this.#applied < index) {
      const { command } = this.disk.log[++this.#applied];
      const value = command === null ? null : this.apply(command);
      this.#proposed.get(this.#applied)?.({ value });
      this.#proposed.delete(this.#applied);
    }
    for (const waiting of this.#behind.splice(0)) this.whenApplied(...waiting);
  }
}
