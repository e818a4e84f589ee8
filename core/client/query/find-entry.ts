/** Finds the entry or rule that a user means, by any identifier that ctx prints. */
import { HubError } from '../../base/errors';
import { getRuleEntryId, getRuleKey, RULE_ID_PREFIX, toRuleEntryId } from '../../entry/rule-id';
import { escapeLine } from '../../entry/untrusted-text';
import { sha256Hex } from '../../machine/files/sha256';
import { isRuleName } from '../../rules/formats/model';
import type { ProjectPaths } from '../project/project-directory';
import { type EntryScope, loadEntriesWithReplacements, matchEntry, type ProjectEntry } from './load-entries';
import { loadRuleEntries, type RuleEntries } from './rule-entries';

export interface EntryIdentifier {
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
function toRuleId(id: string): string | undefined {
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

/**
 * Numbers and complete IDs take precedence over rule names, and those over parts of IDs.
 * @throws HubError `usage` if several entries match
 */
export async function lookUpEntry(
  text: string,
  paths: ProjectPaths,
  scope: EntryScope,
): Promise<FoundEntry | undefined> {
  const { project, id } = parseIdentifier(text);
  if (id === '') return undefined;
  const ruleId = toRuleId(id);
  const references = [
    project === undefined ? id : `${project}/${id}`,
    // The colon selects the later versions too.
    ...(ruleId === undefined ? [] : [ruleId, `${ruleId}:`]),
  ];
  const { entries, versions } = await loadEntriesWithReplacements(paths, scope, references);
  const isInProject = ({ origin = scope.project }: ProjectEntry): boolean => origin === (project ?? origin);
  const candidates = entries.filter(isInProject);
  const exactMatch = id === ruleId ? undefined : matchEntry(candidates, id, versions, true);
  if (exactMatch !== undefined && exactMatch.kind !== 'rule') return { entry: exactMatch, ruleFile: undefined };
  const rules = await loadRuleEntries(paths.root, scope.project);
  const matchSuffix = async (): Promise<ProjectEntry | undefined> => {
    if (id.length < MIN_SUFFIX_LENGTH) return undefined;
    const quietScope = { ...scope, onWarning: () => undefined };
    const { entries: endings } = await loadEntriesWithReplacements(paths, quietScope, [`*${id}`]);
    const matches = endings.filter((entry) => isInProject(entry) && entry.id.endsWith(id));
    return matches.length === 1 ? matches[0] : undefined;
  };
  const entry =
    exactMatch ??
    (ruleId === undefined ? undefined : matchRule(ruleId, project, entries, rules)) ??
    matchEntry(candidates, id, versions) ??
    (await matchSuffix());
  if (entry === undefined) return undefined;
  const isFileOf = ({ id: fileId, origin = scope.project }: ProjectEntry): boolean =>
    fileId === getRuleEntryId(entry.id) && origin === (entry.origin ?? scope.project);
  return { entry, ruleFile: rules.allEntries.find(isFileOf) };
}
