/** Collects what is known about a project's entries, and finds those that need a second look. */
import path from 'node:path';
import { localDate } from '../../markdown/draft';
import { noteIn } from '../../markdown/metadata-fields';
import { parseContext } from '../../markdown/parse';
import { ENTRY_TYPES } from '../../entry/entry';
import { onFault } from '../../base/errors';
import { candidatesFor } from '../../machine/cache-db/queries';
import { about, subjectOf } from '../../review/diff-relevance';
import { codeIn, goneOf, IS_TEXT } from '../../review/missing-files';
import { type Finding, findingsOf } from '../../review/findings';
import { NO_OTHERS } from '../../search/search';
import { standingOf } from '../../entry/status';
import { known, knownAndReplaced, type KnownEntry, ownEntries, type Wanted } from './load-entries';
import { findHubFolder } from '../state/hub-folder';
import { ownChanges, type OwnChanges } from '../changes/local-changes';
import { ask, changesIn, diffSince } from '../project/git';
import { type CommittedLine, committedLines, fileHistory, filesGone, filesInGit } from '../project/git-history';
import type { ProjectPaths } from '../project/project-directory';

/** Neither past nor done. */
export const isOpen = (entry: KnownEntry): boolean =>
  standingOf(entry) !== 'past' && (entry.state ?? 'open') === 'open';

/** Without git there is no evidence, and the other reasons still count. */
const ifGit = <T>(question: Promise<T>): Promise<T | undefined> => question.catch(onFault(() => undefined));

/** People often write only the day. Then the line was there at its end, or when git got it, if that was earlier. */
function writtenAt(date: string | undefined, line: CommittedLine | undefined): readonly number[] {
  const [, day = '', hour = '23', minute = '59', second = '59'] =
    /^(\d{4}-\d\d-\d\d)(?:-(\d\d)(\d\d)(\d\d))?/.exec(date ?? '') ?? [];
  const times = [Date.parse(`${day}T${hour}:${minute}:${second}`), line?.at ?? NaN].filter((time) => !isNaN(time));
  return times.length === 0 ? [] : [Math.min(...times)];
}

/** @param changes if the caller knows them already */
export async function reviewProject(
  paths: ProjectPaths,
  wanted: Omit<Wanted, 'types' | 'archived'>,
  now: Date,
  changes?: Pick<OwnChanges, 'changed'>,
): Promise<readonly Finding<KnownEntry>[]> {
  const { entries, replacedBy } = await knownAndReplaced(paths, { ...wanted, types: ENTRY_TYPES, archived: false });
  const own = entries.filter(({ source }) => source === 'local');
  const committed = new Map<string, readonly CommittedLine[]>();
  for (const { file, date = '', content } of own) {
    const hasTime = /-\d{6}$/.test(date) && noteIn(content, 'confirmed') === undefined;
    if (!hasTime && !committed.has(file)) committed.set(file, (await ifGit(committedLines(file))) ?? []);
  }
  const since = ({ date, file, line, content }: KnownEntry): number | undefined => {
    const lines = committed.get(file) ?? [];
    const confirmed = noteIn(content, 'confirmed');
    const note = lines.find(({ text }, index) => index >= line && /^\s*\*\*confirmed/i.test(text));
    const times = [writtenAt(date, lines[line - 1]), confirmed === undefined ? [] : writtenAt(confirmed, note)].flat();
    return times.length === 0 ? undefined : Math.max(...times);
  };
  const [first] = own.flatMap((entry) => since(entry) ?? []).sort((a, b) => a - b);
  const day = first === undefined ? undefined : localDate(new Date(first)).slice(0, 10);
  const history =
    day === undefined ? undefined : await ifGit(fileHistory(paths.root, [`--since=${day}T00:00:00`, 'HEAD']));
  const folder = findHubFolder(paths, wanted.env);
  const { changed } = changes ?? (folder && (await ownChanges(folder, wanted.project, now))) ?? { changed: [] };
  const unsent = new Set(changed.map(({ id }) => id));
  return findingsOf(own, { history, since, replacedBy, isUnsent: ({ id }) => unsent.has(id), now });
}

/** Own entries as they were before the change: it has neither written nor corrected them. */
async function olderEntries(
  paths: ProjectPaths,
  ref: string,
  changed: readonly string[],
  { project, note }: Pick<Wanted, 'project' | 'note'>,
): Promise<readonly KnownEntry[]> {
  const found: KnownEntry[] = [];
  for (const type of ENTRY_TYPES) {
    const own = await ownEntries(paths, type, project, note);
    const name = path.relative(paths.root, paths.files[type]).split(path.sep).join('/');
    const isChanged = changed.some((file) => `/${file}`.endsWith(`/${name}`));
    const before = isChanged ? ((await ifGit(ask(paths.root, ['show', `${ref}:./${name}`]))) ?? '') : undefined;
    const texts = before === undefined ? undefined : parseContext(type, before).entries.map(({ content }) => content);
    found.push(...own.filter(({ content }) => texts?.includes(content) !== false));
  }
  return found;
}

/** Texts may still tell of it. The entry does, so git always finds something; if it does not, nobody knows. */
async function isGone(root: string, name: string): Promise<boolean> {
  const words = ['grep', '--untracked', '--no-recurse-submodules', '-IlwF', '-e', name, '--', ':/'];
  const files = (await ifGit(ask(root, words)))?.match(/.+/g);
  return files?.every((file) => IS_TEXT.test(file)) === true;
}

const MOST_OTHERS = 3;
/** Programs write them, and they tell of other changes than their own. */
const GENERATED = ['*.lock', '*-lock.json', '*-lock.yaml', '*go.sum', '*CHANGELOG.md'];

/**
 * Own entries whose code a change removes, and decisions and conventions of other projects about its subject.
 * @param ref what the change is compared with @throws HubError see {@link diffSince}
 */
export async function reviewChange(
  paths: ProjectPaths,
  ref: string,
  wanted: Omit<Wanted, 'types' | 'archived'>,
): Promise<readonly Finding<KnownEntry>[]> {
  const diff = await diffSince(paths.root, ref);
  const { files, lines } = await changesIn(paths.root, diff, GENERATED);
  const history = await filesGone(paths.root, diff);
  const changed = new Set(lines.flatMap((line) => line.match(/[A-Za-z_][\w-]*/g) ?? []));
  const own: Finding<KnownEntry>[] = [];
  for (const entry of (await olderEntries(paths, diff.at(-1) ?? ref, files, wanted)).filter(isOpen)) {
    const names = goneOf(entry.content, 0, history).flatMap((file) => (file.to === undefined ? [file.path] : []));
    for (const name of codeIn(entry.content)) {
      if (changed.has(name) && (await isGone(paths.root, name))) names.push(name);
    }
    const lost = names.join(', ');
    if (lost !== '') own.push({ entry, about: lost, why: [`This change removes the code that it names: ${lost}.`] });
  }
  if (files.length === 0) return own;
  const said = await ask(paths.root, ['log', '--no-merges', '--format=%B', `${ref}..HEAD`, '--']);
  const left = files.filter((file) => history.has(file) || history.gone(file) === undefined);
  const subject = subjectOf(left, lines, said, (await filesInGit(paths.root)) ?? []);
  const types = ['decision', 'convention'] as const;
  let others = NO_OTHERS;
  const { received } = await known(paths, { ...wanted, types, archived: true, own: false }, (sql, view) => {
    const candidates = candidatesFor(sql, subject, { limit: 100 }, view);
    ({ others } = candidates);
    return candidates.found;
  });
  const foreign = received.filter((each) => each.origin !== wanted.project && each.flag === undefined && isOpen(each));
  const hits = about(subject, foreign, others).slice(0, MOST_OTHERS);
  return [...own, ...hits.map(({ entry, line }) => ({ entry, about: line, why: [line] }))];
}
