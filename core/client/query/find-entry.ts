/** Finds the entry or rule that a user or an agent means, by any identifier that ctx prints. */
import { HubError } from '../../base/errors';
import { getRuleEntryId, getRuleKey, RULE_ID_PREFIX, toRuleEntryId } from '../../entry/rule-id';
import { escapeLine } from '../../entry/untrusted-text';
import { sha256Hex } from '../../machine/files/sha256';
import { isRuleName } from '../../rules/formats/model';
import type { ProjectPaths } from '../project/project-directory';
import { type EntryScope, loadEntriesWithReplacements, type ProjectEntry } from './load-entries';
import { loadRuleEntries, type RuleEntries } from './rule-entries';
import { lazy } from '../../base/lazy';
import type { VersionIndex } from '../outbox/entry-versions';

interface EntryIdentifier {
  /** A project, or the name of a followed source. */
  readonly project: string | undefined;
  /** A number, an ID, the start or end of an ID, or a rule's name. */
  readonly id: string;
}

/** Parses `12`, `#12`, `shop/019c`, `(shop/019c)`, `shop #12`, `web/no-console` and `rule:no-console`. */
export function parseIdentifier(text: string): EntryIdentifier {
  const bareText = text.trim().replace(/^\((.*)\)$/, '$1');
  const [id = '', project] = bareText
    .replace(/(?<=[^/]) ?#/, '/')
    .split('/')
    .reverse();
  return { project: project?.toLowerCase(), id: id.replace(/^#/, '').replace(/(?:…|\.\.\.)$/, '') };
}

/** Returns the entry ID of the rule that a name, with or without `rule:`, would refer to. */
export function toRuleId(id: string): string | undefined {
  const name = id.toLowerCase().replace(RULE_ID_PREFIX, '');
  if (isRuleName(name)) return toRuleEntryId(name, sha256Hex);
  return getRuleEntryId(id) === id ? id : undefined;
}

export interface FoundEntry {
  /** The entry in the project's files, or the requested version in the cache. For a shared rule, the hub's copy. */
  readonly entry: ProjectEntry;
  /** Set for a rule that is in effect here: the project's own file, or the pinned copy if `origin` is set. */
  readonly ruleFile: ProjectEntry | undefined;
}

/** A name without a project means the project's own rule, then one that it follows, then any other. */
function matchRule(
  ruleId: string,
  project: string | undefined,
  entries: readonly ProjectEntry[],
  rules: RuleEntries,
): ProjectEntry | undefined {
  const getOrigin = ({ origin = rules.project }: ProjectEntry): string => origin;
  const origin = project && (rules.originsBySource.get(project) ?? project);
  const isMatch = (entry: ProjectEntry): boolean =>
    getRuleEntryId(entry.id) === ruleId &&
    entry.superseded_by === undefined &&
    getOrigin(entry) === (origin ?? getOrigin(entry));
  const [copies, files] = [entries.filter(isMatch), rules.allEntries.filter(isMatch)];
  const ownFiles = files.filter((file) => file.origin === undefined);
  const candidates = [ownFiles, files, copies].find(({ length }) => length > 0) ?? [];
  const names = new Set(candidates.map((entry) => `${getOrigin(entry)}/${getRuleKey(ruleId)}`));
  if (names.size > 1)
    throw new HubError(
      'usage',
      `${names.size} rules have this name. Use one of these: ${escapeLine([...names].join(', '))}`,
    );
  const [match] = candidates;
  return match && (copies.findLast((copy) => getOrigin(copy) === getOrigin(match)) ?? match);
}

const MIN_SUFFIX_LENGTH = 6;

type Identifiable = Pick<ProjectEntry, 'id' | 'name' | 'origin' | 'sequence' | 'shared_as'>;

/** How much of an identifier a text is, from the most to the least certain. */
type Likeness = 'number' | 'id' | 'prefix' | 'suffix';

/**
 * Selects the entry that the text identifies in the first of these ways that matches at all. A number comes before an
 * ID, so that an entry can't hijack another entry's number by using it as its ID.
 * @param versions the versions of local entries. The file has the first version's ID, but ctx prints later ones too.
 * @throws HubError `usage` if several entries match
 */
export function matchEntry<E extends Identifiable>(
  entries: readonly E[],
  text: string,
  likenesses: readonly Likeness[],
  versions: VersionIndex | undefined,
): E | undefined {
  const hasId = (entry: E, isMatch: (id: string) => boolean): boolean =>
    isMatch(entry.id) ||
    (entry.origin === undefined && versions?.get(entry.id)?.some(({ id }) => isMatch(id)) === true);
  const matchers: Readonly<Record<Likeness, (entry: E) => boolean>> = {
    number: ({ sequence, shared_as = [] }) => [...shared_as, sequence].some((number) => String(number) === text),
    id: (entry) => hasId(entry, (id) => id === text),
    prefix: (entry) => hasId(entry, (id) => id.startsWith(text)),
    suffix: (entry) => text.length >= MIN_SUFFIX_LENGTH && hasId(entry, (id) => id.endsWith(text)),
  };
  const matches =
    likenesses.map((likeness) => entries.filter(matchers[likeness])).find(({ length }) => length > 0) ?? [];
  const names = [...new Set(matches.map((entry) => entry.name ?? entry.id))];
  if (names.length < 2) return matches[0];
  const sampleNames = [...names.slice(0, 5), ...(names.length > 5 ? ['…'] : [])].join(', ');
  throw new HubError(
    'usage',
    `${names.length} entries match the ID "${escapeLine(text)}". Use one of these: ${sampleNames}`,
  );
}

export interface LookupPolicy {
  /** Whether to reject a part of an ID. Agents never shorten IDs, but they do mistype them. */
  readonly requiresFullId?: boolean | undefined;
}

/**
 * Looks in all projects. Numbers and complete IDs take precedence over rule names, and those over parts of IDs.
 * @returns a result for each text
 * @throws HubError `usage` if several entries match one
 */
export async function lookUpEntries(
  texts: readonly string[],
  paths: ProjectPaths,
  scope: EntryScope,
  { requiresFullId = false }: LookupPolicy = {},
): Promise<(FoundEntry | undefined)[]> {
  const identifiers = texts.map(parseIdentifier);
  const references = identifiers.flatMap(({ project, id }) => {
    const ruleId = toRuleId(id);
    // The colon selects the later versions too.
    const ruleReferences = ruleId === undefined ? [] : [ruleId, `${ruleId}:`];
    return id === '' ? [] : [project === undefined ? id : `${project}/${id}`, ...ruleReferences];
  });
  if (references.length === 0) return texts.map(() => undefined);
  const { entries, versions } = await loadEntriesWithReplacements(paths, scope, references);
  const loadRules = lazy(() => loadRuleEntries(paths.root, scope.project));

  const lookUp = async ({ project, id }: EntryIdentifier): Promise<FoundEntry | undefined> => {
    if (id === '') return undefined;
    const ruleId = toRuleId(id);
    const isInProject = ({ origin = scope.project }: ProjectEntry): boolean => origin === (project ?? origin);
    const candidates = entries.filter(isInProject);
    const exactMatch = id === ruleId ? undefined : matchEntry(candidates, id, ['number', 'id'], versions);
    if (exactMatch !== undefined && exactMatch.kind !== 'rule') return { entry: exactMatch, ruleFile: undefined };
    const rules = await loadRules();
    const matchPart = async (): Promise<ProjectEntry | undefined> => {
      const prefixMatch = matchEntry(candidates, id, ['prefix'], versions);
      if (prefixMatch !== undefined || id.length < MIN_SUFFIX_LENGTH) return prefixMatch;
      const quietScope = { ...scope, onWarning: () => undefined };
      const { entries: endings } = await loadEntriesWithReplacements(paths, quietScope, [`*${id}`]);
      return matchEntry(endings.filter(isInProject), id, ['suffix'], versions);
    };
    const entry =
      exactMatch ??
      (ruleId === undefined ? undefined : matchRule(ruleId, project, entries, rules)) ??
      (requiresFullId ? undefined : await matchPart());
    if (entry === undefined) return undefined;
    const isFileOf = ({ id: fileId, origin = scope.project }: ProjectEntry): boolean =>
      fileId === getRuleEntryId(entry.id) && origin === (entry.origin ?? scope.project);
    return { entry, ruleFile: rules.allEntries.find(isFileOf) };
  };
  const results: (FoundEntry | undefined)[] = [];
  for (const identifier of identifiers) results.push(await lookUp(identifier));
  return results;
}
