/**
 * Records client requests and responses and checks invariants I3–I6, I9, I11 and I14 for simulations, single hubs and
 * clusters. The checks run in O(n log n) time.
 */

export type Told =
  | { readonly kind: 'ok'; readonly sequence: number }
  | { readonly kind: 'refused'; readonly code: string }
  /** There was no response, or the response reported an unknown outcome. The entry may be in the log. */
  | { readonly kind: 'unknown' };

/**
 * One attempt to publish one entry. All timestamps must come from the same clock, but can be in any unit. Events with
 * equal timestamps count as concurrent.
 */
export interface Operation {
  readonly client: string;
  readonly id: string;
  readonly invoked: number;
  /** The response time. Absent if there was no response. */
  readonly completed?: number;
  readonly told: Told;
  /** The node that received the request. */
  readonly node?: string;
}

export interface LoggedLine {
  readonly sequence: number;
  readonly id: string;
  /** The whole log line or its digest. The value must be the same on all nodes. */
  readonly text: string;
}

export interface NodeLog {
  readonly node: string;
  readonly lines: readonly LoggedLine[];
}

/** The entries that a listener received, and the sequence number after which it started listening. */
export interface Listening {
  readonly client: string;
  readonly after: number;
  readonly seen: readonly { readonly sequence: number; readonly id: string }[];
  /** Whether the listener's filter accepts an ID. Absent if there is no filter. */
  readonly wants?: (id: string) => boolean;
}

export interface History {
  readonly operations: readonly Operation[];
  readonly logs: readonly NodeLog[];
  readonly listeners?: readonly Listening[];
  /** IDs that were in the log before the history started. */
  readonly before?: ReadonlySet<string>;
  /** Entries that nodes recorded as discarded and never committed. */
  readonly rejected?: readonly { readonly node: string; readonly ids: readonly string[] }[];
}

const MAX_TOLD = 20;

class Violations {
  readonly found: string[] = [];
  add(text: string): void {
    if (this.found.length < MAX_TOLD) this.found.push(text);
  }
}

/** Checks that sequence numbers increase by one, and that each ID in the log was published and appears only once. */
function checkLog(log: NodeLog, asked: ReadonlySet<string>, violations: Violations): void {
  const ids = new Set<string>();
  log.lines.forEach((line, i) => {
    const previous = i === 0 ? line.sequence - 1 : (log.lines[i - 1]?.sequence ?? 0);
    if (line.sequence !== previous + 1) violations.add(`I4 ${log.node}: ${line.sequence} follows ${previous}`);
    if (ids.has(line.id)) violations.add(`I4 ${log.node}: ${line.id} is there twice`);
    if (!asked.has(line.id)) violations.add(`I4 ${log.node}: ${line.id} at ${line.sequence} was never published`);
    ids.add(line.id);
  });
}

function checkAcknowledged(history: History, log: NodeLog, violations: Violations): void {
  const at = new Map(log.lines.map((line) => [line.sequence, line.id]));
  for (const { id, told } of history.operations) {
    if (told.kind !== 'ok' || at.get(told.sequence) === id) continue;
    violations.add(
      `I3 ${log.node}: ${id} was acknowledged as ${told.sequence}, where ${at.get(told.sequence) ?? 'nothing'} is`,
    );
  }
}

/** Checks that no log contains an ID that was rejected on every attempt. */
function checkRefused(history: History, violations: Violations): void {
  const possible = new Set(history.before);
  for (const { id, told } of history.operations) if (told.kind !== 'refused') possible.add(id);
  const refused = new Set(history.operations.map(({ id }) => id).filter((id) => !possible.has(id)));
  for (const { node, lines } of history.logs) {
    for (const { id, sequence } of lines) {
      if (refused.has(id)) violations.add(`I11 ${node}: ${id} was refused and is there as ${sequence}`);
    }
  }
}

interface Span {
  readonly id: string;
  firstInvoked: number;
  firstOk: number;
  sequence: number | undefined;
}

function spansOf(operations: readonly Operation[], violations: Violations): Span[] {
  const spans = new Map<string, Span>();
  for (const { id, invoked, completed, told } of operations) {
    const span = spans.get(id) ?? { id, firstInvoked: Infinity, firstOk: Infinity, sequence: undefined };
    spans.set(id, span);
    span.firstInvoked = Math.min(span.firstInvoked, invoked);
    if (told.kind !== 'ok') continue;
    if (span.sequence !== undefined && span.sequence !== told.sequence) {
      violations.add(`I6 ${id} was acknowledged as ${span.sequence} and as ${told.sequence}`);
    }
    span.sequence = told.sequence;
    span.firstOk = Math.min(span.firstOk, completed ?? Infinity);
  }
  return [...spans.values()];
}

/**
 * Checks that each ID has exactly one sequence number. If one entry was acknowledged before another was sent, the
 * earlier entry must have the lower sequence number.
 */
function checkOrder(history: History, violations: Violations): void {
  const spans = spansOf(history.operations, violations).filter((span) => span.sequence !== undefined);
  const byInvoked = spans.toSorted((a, b) => a.firstInvoked - b.firstInvoked);
  const byOk = spans.toSorted((a, b) => a.firstOk - b.firstOk);
  let done = 0;
  let highest: Span | undefined;
  for (const span of byInvoked) {
    for (let next = byOk[done]; next !== undefined && next.firstOk < span.firstInvoked; next = byOk[++done]) {
      if ((next.sequence ?? 0) > (highest?.sequence ?? 0)) highest = next;
    }
    if (highest === undefined || (span.sequence ?? 0) > (highest.sequence ?? 0)) continue;
    violations.add(
      `I6 ${highest.id} (${highest.sequence}) was acknowledged before ${span.id} (${span.sequence}) was sent`,
    );
  }
}

/** Checks that a listener received exactly the log entries between its starting point and its last entry. */
function checkListener(listening: Listening, log: NodeLog, violations: Violations): void {
  const { client, after, seen, wants = () => true } = listening;
  const expected = log.lines.filter((line) => line.sequence > after && wants(line.id));
  seen.forEach((got, i) => {
    const want = expected[i];
    if (want?.sequence === got.sequence && want.id === got.id) return;
    violations.add(
      `I5 ${client}: saw ${got.id} as ${got.sequence} where ${want?.id ?? 'nothing'} (${want?.sequence ?? '-'}) comes`,
    );
  });
}

/**
 * Checks that each discarded ID was published and is recorded only once. A discarded entry may still be committed later
 * by a retry.
 */
function checkRejected({ rejected = [] }: History, asked: ReadonlySet<string>, violations: Violations): void {
  for (const { node, ids } of rejected) {
    if (new Set(ids).size !== ids.length) violations.add(`I9 ${node}: an entry was noted as rejected twice`);
    for (const id of ids) if (!asked.has(id)) violations.add(`I9 ${node}: ${id} was rejected and never published`);
  }
}

/** Checks that every node's log is a prefix of the longest log. */
function checkPrefixes(logs: readonly NodeLog[], longest: NodeLog, violations: Violations): void {
  for (const { node, lines } of logs) {
    const at = lines.findIndex((line, i) => longest.lines[i]?.text !== line.text);
    if (at !== -1) violations.add(`I14 ${node} and ${longest.node} differ at line ${at + 1}`);
  }
}

/** Returns a description of each violated invariant, or an empty array. */
export function checkHistory(history: History): readonly string[] {
  const violations = new Violations();
  const asked = new Set([...(history.before ?? []), ...history.operations.map(({ id }) => id)]);
  const longest = history.logs.reduce((a, b) => (b.lines.length > a.lines.length ? b : a));
  for (const log of history.logs) checkLog(log, asked, violations);
  for (const log of history.logs) checkAcknowledged(history, log, violations);
  checkRefused(history, violations);
  checkOrder(history, violations);
  for (const listening of history.listeners ?? []) checkListener(listening, longest, violations);
  checkPrefixes(history.logs, longest, violations);
  checkRejected(history, asked, violations);
  return violations.found;
}
