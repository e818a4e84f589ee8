/** Finds the entry or rule that `ctx edit` or `ctx delete` works on. */
import { HubError, onHubError } from '../../core/base/errors';
import { REQUEST_TIMEOUT_MS } from '../../core/base/limits';
import type { ProgramIo } from '../../core/base/program-io';
import { type EntryVersion, readVersions } from '../../core/client/outbox/entry-versions';
import { shellQuote } from '../../core/base/shell-quote';
import { findOwnCheckout } from '../../core/client/publish/own-checkout';
import { findLocalItem } from '../../core/client/publish/local-item';
import { parseIdentifier } from '../../core/client/query/find-entry';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import { MIN_PREFIX_LENGTH } from '../../core/client/query/short-ids';
import { readConnection } from '../../core/client/state/connection-file';
import { ensureHubFolder, type HubFolder } from '../../core/client/state/hub-folder';
import { getRuleEntryId, getRuleKey, RULE_ID_PREFIX } from '../../core/entry/rule-id';
import { formatCommandInFolder } from '../common/folder-command';
import { sanitizeLine, sanitizeTitle } from '../common/output';
import { type CommandContext, requireCurrentProject } from './command-context';
import { resolveEntryVersions, resolveProjectName } from './entry-lookup';

export interface OwnItem {
  readonly folder: HubFolder;
  readonly project: string;
  readonly id: string;
}

/**
 * Fetches teammates' versions and retractions. Sends nothing, because the entry may be queued and about to be deleted.
 * @returns whether this machine is now up to date
 */
export async function receiveNewVersions({ project: paths }: HubFolder, io: ProgramIo, timeoutMs = REQUEST_TIMEOUT_MS) {
  if ((await readConnection(paths, io.env).catch(() => undefined)) === undefined) return false;
  const { trySync } = await import('../common/hub-operations');
  return (await trySync(paths.root, io, timeoutMs, true)).failure === undefined;
}

/** Whether the text matches only as a prefix that no list prints, as a mistyped number or the word "rule" can. */
function isLooseMatch({ id, sequence, shared_as: sequences = [] }: ProjectEntry, text: string): boolean {
  const ruleId = getRuleEntryId(id);
  const names = [id, sequence, ...sequences, ...(ruleId === undefined ? [] : [ruleId, getRuleKey(ruleId)])];
  if (!id.startsWith(text) || names.some((name) => String(name) === text)) return false;
  return ruleId !== undefined || text.length < MIN_PREFIX_LENGTH;
}

/** Resolves the number or short ID of an entry that was shared from this folder, even if it has been deleted since. */
async function findSharedId(folder: HubFolder, text: string): Promise<string> {
  const isMatch = ({ id, sequence }: EntryVersion): boolean =>
    String(sequence) === text || (text.length >= MIN_PREFIX_LENGTH && (id.startsWith(text) || id.endsWith(text)));
  const histories = new Set((await readVersions(folder)).values());
  const [match, otherMatch] = [...histories].flatMap((versions) => versions.find(isMatch) ?? []);
  return match === undefined || otherMatch !== undefined ? text : match.id;
}

/** Short, because the user is waiting for the editor or the first question. */
const LOOKUP_SYNC_TIMEOUT_MS = 1_000;

/** @throws HubError `usage` if it belongs to another project, `bad_data` if nothing matches */
export async function resolveOwnItem(
  reference: string,
  verb: 'edit' | 'delete',
  context: CommandContext,
): Promise<OwnItem> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const project = await resolveProjectName(paths, context);
  const folder = ensureHubFolder(paths, io.env);
  await receiveNewVersions(folder, io, LOOKUP_SYNC_TIMEOUT_MS);
  const { project: namedProject = project, id: bareId } = parseIdentifier(reference);
  const lookUp = (text: string) => resolveEntryVersions(text, context, { shouldSync: false });
  const match = await lookUp(reference)
    // If entries in several projects match, only this project's can be meant.
    .catch(onHubError(() => lookUp(`${namedProject}/${bareId}`), 'usage'))
    .catch(onHubError((error) => error, 'bad_data'));
  const entry = match instanceof HubError ? match : match.requestedEntry;
  if (!(entry instanceof HubError) && (entry.origin ?? project) === project) {
    // An editor shows which entry was found, but a deletion may not ask.
    if (verb === 'edit' || !isLooseMatch(entry, bareId)) return { folder, project, id: entry.id };
    const problem = `"${sanitizeLine(bareId)}" is only the start of the ID of "${sanitizeTitle(entry.title)}".`;
    throw new HubError('usage', problem, { advice: `To delete that ${entry.kind}: ctx delete ${entry.id}` });
  }

  // No list has an invalid rule, or an entry that was deleted from the files.
  const ids =
    namedProject === project ? [await findSharedId(folder, bareId), `${RULE_ID_PREFIX}${bareId.toLowerCase()}`] : [];
  for (const id of ids) {
    const { item, versions } = await findLocalItem(folder, project, id);
    if (item !== undefined || versions.length > 0) return { folder, project, id };
  }
  if (entry instanceof HubError) throw entry;
  const problem = `This ${entry.kind} belongs to ${sanitizeLine(entry.origin ?? '')}, so you can't ${verb} it`;
  const otherRoot = await findOwnCheckout(paths, io.env, entry);
  if (otherRoot !== undefined) {
    const command = `ctx ${verb} ${entry.sequence ?? shellQuote(entry.id)}`;
    const advice = sanitizeLine(`Run: ${formatCommandInFolder(otherRoot, command)}`);
    throw new HubError('usage', `${problem} here.`, { advice });
  }
  const name = sanitizeLine(shellQuote(reference.replace(/^#/, '')));
  const advice =
    entry.kind === 'rule'
      ? `To stop applying it here: ctx rules off ${getRuleKey(entry.id).replace(/:.*/, '')} "<reason>". To tell its owner: ctx flag ${name} wrong "<reason>"`
      : `To tell its owner: ctx flag ${name} outdated "<reason>"`;
  throw new HubError('usage', `${problem}.`, { advice });
}
