/** Finds the entry or rule that a user or an agent means, by any identifier that ctx prints. */

import { HubError } from '../../base/errors';
import { getRuleEntryId, getRuleKey, RULE_ID_PREFIX, toRuleEntryId } from '../../model/entry/rule-id';
import { escapeLine } from '../../model/entry/untrusted-text';
import type { EntryView } from '../../reading/view/entry-view';
import { isRuleName } from '../../rules/formats/model';
import { sha256Hex } from '../files/sha256';
import type { EntrySource, LocalVersions, RuleFiles } from './entry-source';
import { findRecord } from './find-record';

interface EntryIdentifier {
  /** A project, or the name of a followed source. */
  readonly project: string | undefined;
  /** A number, an ID, the start or end of an ID, or a rule's name. */
  readonly id: string;
}

/** The `#` and the padding of a number such as `# 012`. */
const NUMBER_PADDING = /#\s*0*(?=[1-9]\d*$)/;
/** The ` #` between a project and a number, as in `shop #12`. */
const HASH_AFTER_PROJECT = /(?<=[^/]) ?#/;
/** The end of an ID that was shortened for display, as in `019c…`. */
const TRAILING_ELLIPSIS = /(?:…|\.\.\.)$/;

/** Parses `12`, `#12`, `shop/019c`, `(shop/019c)`, `shop #12`, `web/no-console` and `rule:no-console`. */
export function parseIdentifier(text: string): EntryIdentifier {
  const withoutParentheses = text.trim().replace(/^\((.*)\)$/, '$1');
  const withSlash = withoutParentheses.replace(NUMBER_PADDING, '#').replace(HASH_AFTER_PROJECT, '/');
  const [id = '', project] = withSlash.split('/').reverse();
  return { project: project?.toLowerCase(), id: id.replace(/^#/, '').replace(TRAILING_ELLIPSIS, '') };
}

/** Returns the entry ID of the rule that a name, with or without `rule:`, would refer to. */
export function toRuleId(id: string): string | undefined {
  const name = id.toLowerCase().replace(RULE_ID_PREFIX, '');
  if (isRuleName(name)) return toRuleEntryId(name, sha256Hex);
  return getRuleEntryId(id) === id ? id : undefined;
}

export interface FoundEntry {
  /** The entry in the project's files, or its newest version in the cache. For a shared rule, the hub's copy. */
  readonly entry: EntryView;
  /** The earlier version that the identifier names, if any. An entry's number is also that of its first version. */
  readonly version: EntryView | undefined;
}

/** The version that the user wants to read. An entry's number stands for the entry, and not for its first version. */
export const getRequestedVersion = (identifier: string, { entry, version = entry }: FoundEntry): EntryView =>
  parseIdentifier(identifier).id === String(entry.number) ? entry : version;

/**
 * Finds the rule with an ID. Without a project, it prefers the project's own rule, then one that the project follows,
 * then any other. Returns the hub's copy of that rule if there is one.
 */
function matchRule(
  ruleId: string,
  project: string | undefined,
  entries: readonly EntryView[],
  rules: RuleFiles | undefined,
  currentProject: string,
): EntryView | undefined {
  const getOrigin = ({ origin = currentProject }: EntryView): string => origin;
  const origin = project && (rules?.originsBySource.get(project) ?? project);
  const isMatch = (entry: EntryView): boolean =>
    getRuleEntryId(entry.id) === ruleId &&
    entry.superseded_by === undefined &&
    (origin === undefined || getOrigin(entry) === origin);

  const hubCopies = entries.filter(isMatch);
  const files = rules?.entries.filter(isMatch) ?? [];
  const projectFiles = files.filter((file) => file.origin === undefined);
  const candidates = [projectFiles, files, hubCopies].find((group) => group.length > 0) ?? [];

  const names = new Set(candidates.map((entry) => `${getOrigin(entry)}/${getRuleKey(ruleId)}`));
  if (names.size > 1)
    throw new HubError(
      'usage',
      `${names.size} rules have this name. Use one of these: ${escapeLine([...names].join(', '))}`,
    );

  const [match] = candidates;
  if (match === undefined) return undefined;
  return hubCopies.findLast((copy) => getOrigin(copy) === getOrigin(match)) ?? match;
}

const MIN_SUFFIX_LENGTH = 6;

type Identifiable = Pick<EntryView, 'id' | 'name' | 'origin' | 'sequence' | 'shared_as'>;

/** The ways in which a text can identify an entry, from the most to the least certain. */
type Likeness = 'number' | 'id' | 'prefix' | 'suffix';

/**
 * Selects the entry that the text identifies in the first of these ways that matches at all. A number comes before an
 * ID, so that an entry can't hijack another entry's number by using it as its ID.
 * @throws HubError `usage` if several entries match
 */
export function matchEntry<E extends Identifiable>(
  entries: readonly E[],
  text: string,
  likenesses: readonly Likeness[],
  versions: LocalVersions | undefined,
): E | undefined {
  // A local entry also goes by the IDs of its shared versions.
  const hasId = (entry: E, isMatch: (id: string) => boolean): boolean => {
    if (isMatch(entry.id)) return true;
    if (entry.origin !== undefined) return false;
    return versions?.get(entry.id)?.some(({ id }) => isMatch(id)) === true;
  };
  const matchers: Readonly<Record<Likeness, (entry: E) => boolean>> = {
    number: ({ sequence, shared_as = [] }) => [...shared_as, sequence].some((number) => String(number) === text),
    id: (entry) => hasId(entry, (id) => id === text),
    prefix: (entry) => hasId(entry, (id) => id.startsWith(text)),
    suffix: (entry) => text.length >= MIN_SUFFIX_LENGTH && hasId(entry, (id) => id.endsWith(text)),
  };

  const matchesByLikeness = likenesses.map((likeness) => entries.filter(matchers[likeness]));
  const matches = matchesByLikeness.find((group) => group.length > 0) ?? [];
  const names = [...new Set(matches.map((entry) => entry.name ?? entry.id))];
  if (names.length < 2) return matches[0];

  const sampleNames = names.slice(0, 5).join(', ') + (names.length > 5 ? ', …' : '');
  throw new HubError(
    'usage',
    `${names.length} entries match the ID "${escapeLine(text)}". Use one of these: ${sampleNames}`,
  );
}

export interface LookupPolicy {
  /** Whether to reject a part of an ID. Agents never shorten IDs, but they do mistype them. */
  readonly requiresFullId?: boolean | undefined;
  /** Whether the entry is to be changed or answered, so that a wrong guess would do harm. */
  readonly willWrite?: boolean | undefined;
}

async function withNewestVersion(source: EntrySource, match: EntryView): Promise<FoundEntry> {
  const { origin = '', superseded_by: newestId } = match;
  const candidates = newestId === undefined ? [] : await source.loadEntries([`${origin}/${newestId}`]);
  const newest = candidates.find((entry) => entry.origin === origin && entry.id === newestId);
  return newest === undefined ? { entry: match, version: undefined } : { entry: newest, version: match };
}

/** Lists the references with which to load every entry and rule that the texts may identify. */
function listReferences(texts: readonly string[]): string[] {
  const references: string[] = [];
  for (const { project, id } of texts.map(parseIdentifier)) {
    if (id === '') continue;
    references.push(project === undefined ? id : `${project}/${id}`);
    const ruleId = toRuleId(id);
    // The colon selects the later versions too.
    if (ruleId !== undefined) references.push(ruleId, `${ruleId}:`);
  }
  return references;
}

/**
 * Looks in all projects. Numbers and complete IDs take precedence over rule names, those over a record's label or path,
 * and those over parts of IDs.
 * @returns a result for each text
 * @throws HubError `usage` if several entries match one
 */
export async function lookUpEntries(
  source: EntrySource,
  texts: readonly string[],
  { requiresFullId = false, willWrite = false }: LookupPolicy,
): Promise<(FoundEntry | undefined)[]> {
  const references = listReferences(texts);
  if (references.length === 0) return texts.map(() => undefined);

  const entries = await source.loadEntries(references);
  const versions = await source.checkout?.loadVersions();
  const currentProject = source.checkout?.project ?? '';

  const lookUp = async (text: string): Promise<EntryView | undefined> => {
    const { project, id } = parseIdentifier(text);
    if (id === '') return undefined;
    const ruleId = toRuleId(id);
    const isInProject = ({ origin = currentProject }: EntryView): boolean =>
      project === undefined || origin === project;
    const candidates = entries.filter(isInProject);

    // 1. A number or a complete ID. An entry has its number even if its first version is hidden.
    const heir = candidates.find(({ number }) => String(number) === id);
    const numberMatch =
      matchEntry(candidates, id, ['number'], versions) ?? (heir && (await withNewestVersion(source, heir)).entry);
    const exactMatch = id === ruleId ? undefined : (numberMatch ?? matchEntry(candidates, id, ['id'], versions));
    if (exactMatch !== undefined) return exactMatch;

    // 2. A rule's name.
    if (ruleId !== undefined) {
      const rule = matchRule(ruleId, project, entries, await source.checkout?.loadRules(), currentProject);
      if (rule !== undefined) return rule;
    }

    // 3. A decision record's label or path.
    const record = await findRecord(source, text, { willWrite });
    if (record !== undefined) return record;

    // 4. The ID of a first version that was retracted or hidden.
    const successors = candidates.filter(({ supersedes }) => supersedes === id);
    const [successor] = successors;
    if (successor !== undefined && successors.every(({ origin }) => origin === successor.origin))
      return (await withNewestVersion(source, successor)).entry;
    if (requiresFullId) return undefined;

    // 5. The start of an ID, or else its end.
    const prefixMatch = matchEntry(candidates, id, ['prefix'], versions);
    if (prefixMatch !== undefined || id.length < MIN_SUFFIX_LENGTH) return prefixMatch;
    const suffixCandidates = await source.loadEntries([`*${id}`]);
    return matchEntry(suffixCandidates.filter(isInProject), id, ['suffix'], versions);
  };

  const results: (FoundEntry | undefined)[] = [];
  for (const text of texts) {
    const match = await lookUp(text);
    results.push(match && (await withNewestVersion(source, match)));
  }
  return results;
}
