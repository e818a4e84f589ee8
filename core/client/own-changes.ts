/** Compares a project's files with what others have of them: an entry follows its file, but only if a person says so. */
import { isDerivedId } from '../context/model';
import { withStatus } from '../context/notes';
import type { EntryType, PublishedEntry } from '../entry';
import { sha256Hex } from '../machine/files/sha256';
import { likeness } from '../search/question';
import { standingOf } from '../standing';
import type { HubFolder } from './hub-folder/hub-folder';
import { type BranchTexts, type PastTexts, textsOfBranch } from './branch-texts';
import { asPublished, type LocalEntry, localEntries } from './project/local-entries';
import { asVersion, readVersions, type Version, type Versions, wasTakenBack } from './versions';

export interface NamedEntry {
  readonly type: EntryType;
  readonly title: string;
  /** In the local file. */
  readonly id: string;
  /** What others get if the files of this branch decide; absent if they need nothing. */
  readonly merged?: PublishedEntry | undefined;
}

interface ChangedEntry extends NamedEntry {
  readonly state: LocalEntry['entry']['state'];
  /** The new version, ready to be sent. */
  readonly next: PublishedEntry;
}

export interface OwnChanges {
  /** The file has a newer text than the hub. */
  readonly changed: readonly ChangedEntry[];
  /** Somebody else shared a text that this branch has never had, and the file differs from it, too. */
  readonly contested: readonly NamedEntry[];
  /** Deleted here, and still read by others. */
  readonly removed: readonly NamedEntry[];
  /** Entries with the text of an older version, as on another branch or in a clone that is not up to date. */
  readonly behind: readonly NamedEntry[];
  readonly unshared: readonly NamedEntry[];
  /** Nobody may read what was shared, and the file has another text, or one that this machine cannot compare. */
  readonly takenBack: readonly NamedEntry[];
  /** Files of which nothing can be shared, and why. */
  readonly conflicts: readonly string[];
}

const pastOf = (chain: readonly Version[], branch: BranchTexts | undefined): PastTexts | undefined =>
  chain.map(({ id }) => branch?.texts.get(id)).find((texts) => texts !== undefined);

/** @returns nothing if others have the entry as it is, or know none of its versions */
function differenceOf(each: LocalEntry, versions: Versions, now: Date) {
  const chain = versions.get(each.id) ?? [];
  const newest = chain.at(-1);
  const entry = asPublished(each, now);
  const sha256 = sha256Hex(entry.content);
  if (newest === undefined || newest.sha256 === sha256 || wasTakenBack(chain, sha256)) return [];
  const isOld = chain.some((version) => version.sha256 === sha256);
  return [{ each, entry, chain, newest, sha256, isOld }];
}

/** A commit has no milliseconds. */
const SECOND_MS = 1_000;

/** In a clone without its history, a text is the newer one if it was committed after the other was shared. */
const isLater = ({ received_at: shared }: Version, only: string | undefined): boolean =>
  only !== undefined && (shared === undefined || Date.parse(shared) < Date.parse(only) + SECOND_MS);

const had = (branch: BranchTexts | undefined, chain: readonly Version[], sha256: string): boolean =>
  chain.some(({ id }) => branch?.texts.get(id)?.hashes.has(sha256) === true);

/** @param all what any branch has had */
function compare(
  { chain, newest, sha256, isOld }: ReturnType<typeof differenceOf>[number],
  branch: BranchTexts | undefined,
  all: BranchTexts | undefined,
): 'changed' | 'contested' | 'behind' {
  const hadNewest = had(branch, chain, newest.sha256);
  const isOurs = newest.entry !== undefined;
  // An older text is a change if somebody went back to it, and did not leave their work on a branch or in the stash.
  const isAside = [...(pastOf(chain, all)?.hashes ?? [])].some((hash) => !had(branch, chain, hash));
  if (isOld) return hadNewest || (isOurs && !isAside) ? 'changed' : 'behind';
  if (branch === undefined || hadNewest || isOurs) return 'changed';
  // A colleague has shared it from a branch, or another project of the same name has an equal heading.
  return had(branch, chain, sha256) && isLater(newest, branch.only) ? 'changed' : 'contested';
}

/** The status of an entry that is in the files no longer, for its readers. */
const REMOVED = 'Retired, because its project has removed it';

/** An entry without an id comment gets another id with each new title. Then its old one seems to be gone. */
const SAME_ENTRY = 0.5;

export async function ownChanges(folder: HubFolder, project: string, now: Date): Promise<OwnChanges> {
  const versions = await readVersions(folder);
  const found = await localEntries(folder.project, project);
  const local = found.filter(({ obstacle }) => obstacle === undefined);
  const present = new Set(found.map(({ id }) => versions.get(id)));
  // In a file with a merge conflict, nobody can tell what is gone.
  const unclear = new Set(found.filter(({ obstacle }) => obstacle !== undefined).map(({ entry }) => entry.type));
  const gone = [...new Set(versions.values())].filter(
    (chain) => !present.has(chain) && chain.at(-1)?.redacted !== true && !chain.some(({ type }) => unclear.has(type)),
  );
  const differing = local.flatMap((each) => differenceOf(each, versions, now));
  const types = new Set([...differing.map(({ entry }) => entry), ...gone.flat()].map(({ type }) => type));
  const branch = types.size === 0 ? undefined : await textsOfBranch(folder.project, project, [...types]);
  const isBack = differing.some(({ isOld, newest }) => isOld && newest.entry !== undefined);
  const all = isBack ? await textsOfBranch(folder.project, project, [...types], ['--all']) : undefined;

  const changed: ChangedEntry[] = [];
  const contested: NamedEntry[] = [];
  const behind: NamedEntry[] = [];
  const takenBack: NamedEntry[] = [];
  for (const differs of differing) {
    const { each, entry, newest } = differs;
    const { type, title, state } = each.entry;
    const named = { type, title, id: each.id };
    const verdict = compare(differs, branch, all);
    // After a text was taken back, only its id shares another one.
    const next = newest.redacted === true ? undefined : asVersion(entry, versions, true);
    // Deleted, and restored since.
    const isRestored = newest.sha256 === sha256Hex(withStatus(entry.content, REMOVED)) && isLater(newest, branch?.at);
    // The hub may know this very version, and withhold it.
    if (next === undefined || versions.has(next.id)) takenBack.push(named);
    else if (verdict === 'behind') behind.push({ ...named, merged: isRestored ? next : undefined });
    else if (verdict === 'contested') contested.push({ ...named, merged: next });
    else changed.push({ ...named, state, next });
  }

  const unshared = new Set(local.filter(({ id }) => !versions.has(id)));
  const removed: NamedEntry[] = [];
  for (const chain of gone) {
    const newest = chain.at(-1);
    if (newest === undefined) continue;
    const { id, type, entry } = newest;
    const before = pastOf(chain, branch);
    // Without a history, only what this machine shared itself was certainly here.
    if (before === undefined && (branch !== undefined || entry === undefined)) continue;
    const content = before && withStatus(before.content, REMOVED);
    // Its readers know.
    if (content !== undefined && newest.sha256 === sha256Hex(content)) continue;
    const title = before?.title ?? entry?.content.split('\n', 1)[0] ?? id;
    const successor = isDerivedId(chain[0]?.id ?? id)
      ? [...unshared].find((each) => each.entry.type === type && likeness(each.entry.title, title) >= SAME_ENTRY)
      : undefined;
    if (successor === undefined) {
      const last = content === undefined ? undefined : { id, type, content, timestamp: now.toISOString() };
      removed.push({ type, title, id, merged: last && asVersion(last, versions, true) });
    } else {
      unshared.delete(successor);
      const { state } = successor.entry;
      const next = { ...asPublished(successor, now), supersedes: id };
      changed.push({ type, title: successor.entry.title, id: successor.id, state, next });
    }
  }
  const named = [...unshared].map((each) => {
    const { type, title, state = 'open' } = each.entry;
    const isOver = state !== 'open' || standingOf(each.entry) === 'past';
    return { type, title, id: each.id, merged: isOver ? undefined : asPublished(each, now) };
  });
  const conflicts = [...new Set(found.flatMap(({ obstacle }) => obstacle?.message ?? []))];
  return { changed, contested, removed, behind, unshared: named, takenBack, conflicts };
}
