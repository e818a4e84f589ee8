/**
 * Checks that every released interface that users and programs rely on still exists. The interfaces are recorded in
 * append-only lists in `test/support/fixtures/released/kept`, one item per line.
 */

import fs from 'node:fs';
import path from 'node:path';

const FOLDER = 'test/support/fixtures/released/kept';

/** Returns the subject of a `<subject>: <form>` line. A subject may have several allowed forms. */
const whatOf = (line: string): string => line.replace(/(?:: [^:]*| <value>)$/, '');

function explain(name: string, gone: readonly string[], now: readonly string[]): string {
  const forms = (line: string): string[] =>
    now.filter((candidate) => whatOf(candidate) === whatOf(line)).map((candidate) => `      now ${candidate}`);
  return [
    'Users of a released version have this, and it is gone or changed:',
    ...gone.flatMap((line) => [`  - ${line}`, ...forms(line)]),
    'What they wrote works in every later version: keep this form, beside a new one if need be.',
    `The list is ${FOLDER}/${name}.txt. It only grows.`,
  ].join('\n');
}

/** Reads the lines of a list file. */
export function readKept(name: string): readonly string[] {
  const file = path.join(FOLDER, `${name}.txt`);
  return fs.existsSync(file) ? fs.readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
}

/**
 * Returns the items in a list. If `CTX_KEEP=1` is set, as it is during a release, any new items are added to the list
 * first.
 */
function listed(name: string, now: ReadonlySet<string>): readonly string[] {
  const file = path.join(FOLDER, `${name}.txt`);
  const before = readKept(name);
  if (process.env['CTX_KEEP'] !== '1') return before;
  const all = [...new Set([...before, ...now])].sort();
  fs.mkdirSync(FOLDER, { recursive: true });
  fs.writeFileSync(file, all.map((line) => `${line}\n`).join(''));
  return all;
}

/**
 * Fails if a released item is missing.
 * @param now the items in the current version
 */
export function assertKept(name: string, now: Iterable<string>): void {
  const have = new Set(now);
  const asked = listed(name, have);
  if (asked.length === 0) throw new Error(`${FOLDER}/${name}.txt lists nothing`);
  const gone = asked.filter((line) => !have.has(line));
  if (gone.length > 0) throw new Error(explain(name, gone, [...have]));
}

/** Matches fields whose enumerated values other programs depend on. */
const WORDS = /\.(?:state|status|standing|role|source|engine|flag|flag\.kind|mark|shared|error\.code)$/;

/** Lists the fields of a JSON value, one per line: `added.share.state: string`. */
export function membersOf(value: unknown, at: string): string[] {
  if (Array.isArray(value)) return [`${at}: list`, ...value.flatMap((item) => membersOf(item, `${at}[]`))];
  if (value === null) return [`${at}: null`];
  if (typeof value === 'object')
    return [`${at}: object`, ...Object.entries(value).flatMap(([name, member]) => membersOf(member, `${at}.${name}`))];
  const word = typeof value === 'string' && WORDS.test(at) ? [`${at}: "${value}"`] : [];
  return [`${at}: ${typeof value}`, ...word];
}

/** Fails if a field in the `--json` output has been removed or has a different type. */
export function assertAnswersKept(name: string, answers: readonly { readonly kind: string }[]): void {
  const members = new Set(answers.flatMap((answer) => membersOf(answer, answer.kind)));
  assertKept(name, members);
  const before = listed(name, members);
  const changed = [...members].filter((line) => {
    if (line.endsWith('"') || before.includes(line)) return false;
    return before.some((candidate) => whatOf(candidate) === whatOf(line) && !candidate.endsWith(': null'));
  });
  if (changed.length > 0) throw new Error(`These members have a type that they never had:\n  ${changed.join('\n  ')}`);
}
