/**
 * Changes which rules apply in a project, and then updates the rule index for agents. The rule engine is slow to load,
 * so import this on demand.
 */

import { type HubError, onHubError } from '../../base/errors';
import { getFollowedFile } from '../../rules/formats/followed-file';
import { type Rule, RULES_CONFIG_FILE } from '../../rules/formats/model';
import { syncRuleIndex, updateRuleIndex } from '../agent-files/write-rule-index';
import {
  addRuleException,
  type NewException,
  removeDeletedRuleExceptions,
  removeRuleExceptions,
  removeSource,
} from '../follow/edit-rules';
import { writeFollowedSource } from '../follow/follow-source';
import {
  listChangedPinnedFiles,
  type PreparedUpdate,
  removeFollowedFiles,
  requireValidConfig,
  withRulesLock,
  writeUpdates,
} from '../follow/update-sources';
import { writeRuleFile } from '../rules/create-rule';
import { listUnfollowedFiles } from '../rules/followed-rules';
import { loadProjectRules } from '../rules/load-rules';
import type { LoadedProject } from './loaded-project';

export type RuleChange =
  | { readonly kind: 'add'; readonly rule: Rule; readonly text: string; readonly shouldOverwrite?: boolean | undefined }
  | ({ readonly kind: 'turn off'; readonly rule: string } & NewException)
  | { readonly kind: 'turn on'; readonly rule: string }
  /** @param isStale is asked under the lock, and cancels the change */
  | { readonly kind: 'follow'; readonly update: PreparedUpdate; readonly isStale?: () => boolean }
  | { readonly kind: 'unfollow'; readonly source: string }
  /** Writes the pinned files, and deletes those of sources that are no longer followed. */
  | { readonly kind: 'update'; readonly updates: readonly PreparedUpdate[] }
  /** Sent after a rule's file was deleted. Removes the rule's exceptions. */
  | { readonly kind: 'forget'; readonly rule: string }
  /** Sent after any other change to a rule's file. Only updates the index. */
  | { readonly kind: 'index' };

export interface RuleChangeResult {
  /** False if there was nothing to do, or the change was canceled. */
  readonly isChanged: boolean;
  /** The files that were written or deleted, apart from a rule's own. */
  readonly files: readonly string[];
  readonly warnings: readonly string[];
  /** The ID of the rule that was turned off or on. */
  readonly rule?: string;
  /** The number of exceptions that turning it on has removed. */
  readonly removedCount?: number;
  /** Why an update couldn't write the index. For other changes, that is only a warning. */
  readonly problems?: readonly HubError[];
}

const NO_CHANGE: RuleChangeResult = { isChanged: false, files: [], warnings: [] };

async function writeChange({ paths: { root }, options: { env } }: LoadedProject, change: RuleChange) {
  const finish = async (files: readonly string[], warnings: readonly string[] = []): Promise<RuleChangeResult> => {
    const index = await syncRuleIndex(root, env);
    return { isChanged: true, files: [...files, ...index.files], warnings: [...warnings, ...index.warnings] };
  };

  switch (change.kind) {
    case 'add': {
      const { rule, text, shouldOverwrite } = change;
      const isChanged = await writeRuleFile(root, rule, text, loadProjectRules(root), shouldOverwrite);
      return { ...(await finish([])), isChanged };
    }
    case 'turn off': {
      const rule = await addRuleException(root, change.rule, change);
      return { ...(await finish([RULES_CONFIG_FILE])), rule };
    }
    case 'turn on': {
      const { rule, removed: removedCount } = await removeRuleExceptions(root, change.rule);
      return { ...(removedCount === 0 ? NO_CHANGE : await finish([RULES_CONFIG_FILE])), rule, removedCount };
    }
    case 'follow':
      return change.isStale?.() === true ? NO_CHANGE : finish(await writeFollowedSource(root, change.update));
    case 'unfollow':
      await removeSource(root, change.source);
      return finish([RULES_CONFIG_FILE, getFollowedFile(change.source)]);
    case 'update': {
      const unfollowedFiles = listUnfollowedFiles(root, requireValidConfig(root));
      await writeUpdates(root, change.updates);
      await removeFollowedFiles(root, unfollowedFiles);
      const { files: indexFiles, problems } = await updateRuleIndex(root, env);
      const files = [...listChangedPinnedFiles(change.updates), ...unfollowedFiles, ...indexFiles];
      return { isChanged: files.length > 0, files, warnings: [], problems };
    }
    case 'forget':
      // The rule is already gone, so an invalid `rules.yml` is only a warning.
      return removeDeletedRuleExceptions(root, change.rule).then(
        (hadExceptions) => finish(hadExceptions ? [RULES_CONFIG_FILE] : []),
        onHubError(({ message }) => finish([], [message])),
      );
    case 'index':
      return finish([]);
  }
}

export const changeRules = (loaded: LoadedProject, change: RuleChange): Promise<RuleChangeResult> =>
  withRulesLock(loaded.paths, () => writeChange(loaded, change));
