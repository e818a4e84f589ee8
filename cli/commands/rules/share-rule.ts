/** Shares the new rule for `ctx add rule --share`. */
import { HubError, onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { resolveRuleEntry } from '../../../core/client/changes/rule-states';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { shareEntry, type ShareOutcome } from '../../../core/client/publish/share';
import { requireConnection } from '../../../core/client/state/connection-file';
import { ensureHubFolder } from '../../../core/client/state/hub-folder';
import { trySync } from '../../common/hub-operations';
import { toShareOptions } from '../../common/share-options';

/** @throws HubError `not_shared` if the project isn't connected */
export async function shareAddedRule(paths: ProjectPaths, name: string, io: ProgramIo): Promise<ShareOutcome> {
  const id = `rule:${name}`;
  await requireConnection(paths, io.env).catch(
    onHubError((cause) => {
      const advice = `Then run "ctx share --id ${id}".`;
      throw new HubError('not_shared', `The rule is saved, but wasn't shared. ${cause.message}`, { cause, advice });
    }),
  );
  // A teammate may have shared a rule with this name.
  await trySync(paths.root, io);
  const entry = await resolveRuleEntry(ensureHubFolder(paths, io.env), id, false);
  return shareEntry(paths.root, entry, toShareOptions(io));
}
