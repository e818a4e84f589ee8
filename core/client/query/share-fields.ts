/** Adds the share state to the entries that a query returns. */
import { onHubError } from '../../base/errors';
import type { EntryKind } from '../../entry/entry-kind';
import { getRuleEntryId } from '../../entry/rule-id';
import type { ShareFields } from '../../entry/share-notes';
import type { Env } from '../../machine/files/platform';
import type { ProjectPaths } from '../project/project-directory';
import { findHubFolder } from '../state/hub-folder';
import type { ProjectItem } from '../share-states/project-item';

interface LoadedEntry {
  readonly id: string;
  readonly kind: EntryKind;
  readonly origin?: string | undefined;
  readonly superseded_by?: string | undefined;
}

export const toShareFields = ({ state, newerVersion }: ProjectItem): ShareFields =>
  newerVersion === undefined ? { share_state: state } : { share_state: state, newer_version: newerVersion };

/**
 * Adds the share state to the project's own rules, whether they come from their files or from the hub. This is a step
 * of its own, because the rule engine is slow to load and most results have no such rule.
 */
export async function addRuleShareFields<E extends LoadedEntry>(
  entries: readonly E[],
  paths: ProjectPaths,
  { project, env }: { readonly project: string; readonly env: Env },
): Promise<readonly E[]> {
  const isOwnRule = ({ kind, origin = project, superseded_by }: E): boolean =>
    kind === 'rule' && origin === project && superseded_by === undefined;
  const folder = entries.some(isOwnRule) ? findHubFolder(paths, env) : undefined;
  if (folder === undefined) return entries;
  const { readRuleStates } = await import('../share-states/rule-states');
  // Unreadable files are reported when the user checks or shares a rule.
  const { items = [] } = (await readRuleStates(folder).catch(onHubError(() => undefined))) ?? {};
  const fieldsById = new Map(items.map((item) => [item.id, toShareFields(item)]));
  return entries.map((entry) =>
    isOwnRule(entry) ? { ...entry, ...fieldsById.get(getRuleEntryId(entry.id) ?? entry.id) } : entry,
  );
}
