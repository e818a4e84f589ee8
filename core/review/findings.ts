/** Decides which of a project's own entries need a second look, and why. Pure. */
import { formatLocalDate } from '../markdown/draft';
import { getMetadataField } from '../markdown/metadata-fields';
import type { EntryType, Flag } from '../entry/entry';
import { formatFlag, toSingleLine } from '../entry/untrusted-text';
import { DAY_MS } from '../base/units';
import { getEntryStatus } from '../entry/status';
import { findMissingFiles, type FileHistory, type MissingFile } from './missing-files';
import { findReplacedReferences } from './references';

interface Named {
  readonly id: string;
  readonly title: string;
  /** Absent for an entry of this project. */
  readonly origin?: string | undefined;
}

export interface ReviewedEntry extends Named {
  readonly type: EntryType;
  readonly content: string;
  readonly state?: string | undefined;
  readonly flag?: Flag | undefined;
  readonly superseded_by?: string | undefined;
}

/** An entry that names another one in `**Replaces**`. */
export type Replacement = Omit<Named, 'id'> & { readonly day: string };

export interface ReviewFinding<E> {
  readonly entry: E;
  /** Worst first, in whole sentences. */
  readonly why: readonly string[];
  /** The code that it names is gone: what readers are told. */
  readonly doubt?: string | undefined;
  /** For a change to code: what of an own entry's code goes, or the most telling line of another one. */
  readonly about?: string;
}

interface ReviewContext<E> {
  readonly history: FileHistory | undefined;
  /** When the entry was written or last confirmed, if that is known; ms. */
  readonly since: (entry: E) => number | undefined;
  readonly replacedBy: (entry: E) => readonly Replacement[];
  /** Others read an older text. */
  readonly isUnsent: (entry: E) => boolean;
  readonly now: Date;
}

const OLD_TASK_DAYS = 183;

const names = (files: readonly MissingFile[]): string =>
  files.map(({ path, to }) => (to === undefined ? path : `${path}, now ${to}`)).join('; ');

const GONE = 'The code it names is gone';

function codeReason(content: string, since: number, history: FileHistory): readonly (readonly [number, string])[] {
  const gone = findMissingFiles(content, since, history);
  const lost = gone.filter(({ to }) => to === undefined);
  const [first] = lost.map(({ day }) => day).sort();
  if (first !== undefined) return [[1, `${GONE} since ${first}: ${names(lost)}.`]];
  return gone.length === 0 ? [] : [[3, `The code it names has moved: ${names(gone)}.`]];
}

/** Each reason with its weight; the lowest is the worst. */
function reasons<E extends ReviewedEntry>(entry: E, info: ReviewContext<E>): readonly (readonly [number, string])[] {
  const { type, content, flag } = entry;
  const since = info.since(entry);
  const isOld = since !== undefined && info.now.getTime() - since > OLD_TASK_DAYS * DAY_MS;
  const confirmed = getMetadataField(content, 'confirmed') ?? '';
  return [
    ...(flag === undefined ? [] : [[0, `Flagged: ${formatFlag(flag)}.`] as const]),
    ...info
      .replacedBy(entry)
      .filter(({ origin, day }) => origin === undefined || day > confirmed)
      .map(({ origin, title, day }): readonly [number, string] =>
        origin === undefined
          ? [0, `"${toSingleLine(title)}" replaces it since ${day}.`]
          : [2, `${origin} has replaced it for itself on ${day}: "${toSingleLine(title)}".`],
      ),
    ...(since === undefined || info.history === undefined ? [] : codeReason(content, since, info.history)),
    ...(type === 'task' && isOld ? [[4, `Open since ${formatLocalDate(new Date(since)).slice(0, 10)}.`] as const] : []),
  ];
}

const UNSENT = [1, 'Others still read an older text. "ctx publish --changed" sends this one.'] as const;

/** Worst first. Entries that are past or done are left out, unless others have not heard of that. */
export function computeFindings<E extends ReviewedEntry>(
  entries: readonly E[],
  info: ReviewContext<E>,
): readonly ReviewFinding<E>[] {
  return entries
    .map((entry) => {
      const isOver = getEntryStatus(entry) === 'past' || entry.state === 'done' || entry.state === 'skipped';
      const found = [...(isOver ? [] : reasons(entry, info)), ...(info.isUnsent(entry) ? [UNSENT] : [])];
      return { entry, found: found.toSorted(([a], [b]) => a - b) };
    })
    .filter(({ found }) => found.length > 0)
    .toSorted((a, b) => (a.found[0]?.[0] ?? 0) - (b.found[0]?.[0] ?? 0))
    .map(({ entry, found }) => ({
      entry,
      why: found.map(([, why]) => why),
      doubt: found.find(([, why]) => why.startsWith(GONE))?.[1],
    }));
}

/**
 * Finds what replaces an entry, whichever of its versions was meant.
 * @param versions of own entries, by any of their ids; see `readVersions`
 */
export function findReplacements(
  entries: readonly (Named &
    Pick<ReviewedEntry, 'content' | 'superseded_by'> & { readonly date?: string | undefined })[],
  project: string,
  versions?: ReadonlyMap<string, readonly { readonly id: string }[]>,
): (entry: Omit<Named, 'title'>) => readonly Replacement[] {
  const found = new Map<string, Replacement[]>();
  const newest = new Map(entries.map(({ id, origin, superseded_by }) => [`${origin ?? project}/${id}`, superseded_by]));
  const keyOf = (origin: string, id: string): string =>
    `${origin}/${(origin === project ? versions?.get(id)?.[0]?.id : newest.get(`${origin}/${id}`)) ?? id}`;
  for (const { title, content, origin, date = '', superseded_by } of entries) {
    if (superseded_by !== undefined || !content.includes('**Replaces')) continue;
    for (const { origin: of = origin ?? project, id } of findReplacedReferences(content)) {
      const key = keyOf(of, id);
      found.set(key, [...(found.get(key) ?? []), { origin, title, day: date.slice(0, 10) }]);
    }
  }
  return ({ id, origin = project }) => found.get(keyOf(origin, id)) ?? [];
}
