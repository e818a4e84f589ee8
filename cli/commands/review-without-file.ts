/** Confirms or retires a project's rules, and those of its entries that exist only on the hub. */
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import { requireConnection } from '../../core/client/state/connection-file';
import { isWrittenBy } from '../../core/entry/read-mark';
import { getRuleEntryId } from '../../core/entry/rule-id';
import { getEntryStatus } from '../../core/entry/status';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import type { MetadataFields } from '../../core/markdown/metadata-fields';
import type { LocalEditResult, TargetProject } from '../common/edit-local-entry';
import { toShareOptions } from '../common/share-options';

async function shareStatus({ paths, project }: TargetProject, entry: ProjectEntry, status: string, io: ProgramIo) {
  if (!isWrittenBy(entry, await requireConnection(paths, io.env))) {
    const problem = `${entry.client ?? 'Another user'} shared this entry, and it isn't in your files.`;
    const advice = 'Pull or check out the branch that has it, or use "ctx flag" to report it as outdated.';
    throw new HubError('usage', problem, { advice });
  }
  const { planRetirement } = await import('../../core/client/publish/delete-entry');
  const version = await planRetirement(ensureHubFolder(paths, io.env), project, entry.id, status);
  const { shareEntry } = await import('../../core/client/publish/share');
  return version && shareEntry(paths.root, version, toShareOptions(io));
}

/** @returns `undefined` for an entry that is in a file or belongs to another project, and for other edits */
export async function answerWithoutFile(
  target: TargetProject,
  entry: ProjectEntry,
  { confirmed, status }: MetadataFields,
  io: ProgramIo,
): Promise<LocalEditResult | undefined> {
  const { id, type, kind, title, source, flag, origin = target.project } = entry;
  if (origin !== target.project && kind === 'rule') {
    const name = `${origin}/${getRuleEntryId(id) ?? id}`;
    const advice = `Use "ctx flag ${name} wrong" to report it, or "ctx rules off ${name} <reason>" to turn it off here.`;
    throw new HubError('usage', `This rule belongs to ${origin}, so you can't edit it.`, { advice });
  }
  if (origin !== target.project || (source === 'local' && kind !== 'rule')) return undefined;
  const result = { id, type, title, file: entry.file, line: 0, changed: false, outcome: undefined };
  const isObsolete = getEntryStatus(entry) === 'past';
  if (confirmed !== undefined) {
    if (isObsolete) throw new HubError('bad_data', `This ${kind} is obsolete. If it still applies, add it again.`);
    if (flag === undefined) return result;
    const { flagSharedEntry } = await import('../common/hub-operations');
    await flagSharedEntry(target.paths.root, { origin, type, id }, 'unflagged', '', io);
    return { ...result, changed: true };
  }
  if (kind === 'rule') {
    const advice = `Run "ctx edit ${getRuleEntryId(id) ?? id}" to change it, or "ctx delete ${getRuleEntryId(id) ?? id}" to retire it.`;
    throw new HubError('usage', 'A rule applies for as long as its file exists.', { advice });
  }
  if (status === undefined) return undefined;
  return isObsolete ? result : { ...result, changed: true, outcome: await shareStatus(target, entry, status, io) };
}
