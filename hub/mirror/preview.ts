/** Works out a new mirror's settings, and what its first pass would do. It changes nothing but the private clone. */
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { isRepositoryClient } from '../../core/protocol/roles';
import { projectSchema } from '../../core/protocol/schemas';
import type { MirrorSettings, StoredMirror } from '../data-dir/mirror-list';
import type { ClientDirectory } from '../state/client-directory';
import { parseBranchName } from './address';
import type { PassReport, ProjectInfo } from './messages';
import { findBaseline, findLastCommit, type PassContext } from './run-pass';

export const previewRequestSchema = z.object({
  url: z.string(),
  folder: z.string(),
  project: projectSchema.optional(),
  branch: z.string().optional(),
  records: z.array(z.string()).readonly().optional(),
  reread: z.boolean().optional(),
});
export type PreviewRequest = Readonly<z.infer<typeof previewRequestSchema>>;

export interface MirrorPreview extends PassReport {
  readonly settings: MirrorSettings;
  readonly commit: string;
  /** What publishes for the repository now, and will be revoked. */
  readonly replaces: 'token' | 'link' | 'mirror' | undefined;
  /** The users, and the clients without a user, who may read the project. */
  readonly readers: readonly string[];
}

const askForProject = (reason: string): HubError =>
  new HubError('config', `Which project is this? ${reason}`, { advice: 'Name it with --project <name>.' });

/** Takes the project that the repository's clones use. */
function chooseProject(info: ProjectInfo, clients: ClientDirectory): string {
  const { repository, recordedName, defaultName, isCopy } = info;
  if (recordedName !== undefined && isCopy)
    throw askForProject(`Its .context/project.yml records ${recordedName}, but for another repository or folder.`);
  const records = clients.list().filter(({ id }) => clients.findActive(id) !== undefined);
  const clones = records.filter((record) => repository !== undefined && record.repository === repository);
  const usedNames = [...new Set(clones.map(({ project }) => project))];
  if (recordedName === undefined && usedNames.length > 1 && !usedNames.includes(defaultName))
    throw askForProject(`Its clones are connected as ${usedNames.join(' and ')}.`);
  const project = recordedName ?? (usedNames.length === 1 ? usedNames[0] : undefined) ?? defaultName;
  if (clients.findMirror(project) !== undefined) throw askForProject(`${project} already has another mirror.`);
  const isTaken = records.some((record) => record.project === project && record.repository !== undefined);
  if (recordedName === undefined && isTaken && !usedNames.includes(project))
    throw askForProject(`Another repository shares as ${project}.`);
  return project;
}

function listReaders(clients: ClientDirectory, project: string): readonly string[] {
  const mayRead = ({ access }: Pick<ReturnType<ClientDirectory['list']>[number], 'access'>): boolean =>
    access?.pending !== true && access?.origins?.includes(project) !== false;
  const people = clients.table.people.filter((person) => person.removed_at === undefined && mayRead(person));
  const records = clients
    .list()
    .filter((record) => clients.findActive(record.id) !== undefined && !isRepositoryClient(record))
    .filter((record) => mayRead(record) || (record.project === project && record.is_guest !== true));
  return [
    ...new Set([...people.map(({ name }) => name), ...records.map(({ person, client }) => person ?? client)]),
  ].sort();
}

/** @param existing the mirror of the same address and folder, whose settings apply unless the request has others */
export async function previewMirror(
  context: PassContext,
  request: PreviewRequest,
  existing: StoredMirror | undefined,
  signal: AbortSignal,
): Promise<MirrorPreview> {
  const { hub, process, lines } = context;
  const { url, folder, records = existing?.records ?? [] } = request;
  const clone = context.getClone(request);
  const readBranch = async (name: string | undefined) => {
    const remoteTip = await process.call('check', { clone, url, branch: name }, signal);
    const tip = await process.call('fetch', { ...remoteTip, clone, url }, signal);
    return {
      ...(await process.call('inspect', { clone, url, folder }, signal)),
      branch: tip.branch,
      commit: tip.commit,
    };
  };
  const namedBranch = request.branch ?? existing?.branch;
  let info = await readBranch(namedBranch);
  if (namedBranch === undefined && info.defaultBranch !== undefined && info.defaultBranch !== info.branch)
    info = await readBranch(parseBranchName(info.defaultBranch));

  await hub.engine.catchUp();
  const project = request.project ?? existing?.project ?? chooseProject(info, hub.engine.clients);
  const baseline = existing && findBaseline(context, existing);
  const settings = { project, url, branch: info.branch, folder, records, repository: info.repository, baseline };
  // Other folders would have no effect while their files wait.
  const reread = request.reread === true || records.join('\n') !== (existing?.records ?? records).join('\n');
  const log = await lines.read(project, await lines.count(project));
  const allowed = existing?.allowed ?? [];
  const planRequest = { clone, settings, log, allowed, reread, lastCommit: findLastCommit(context, project) };
  const { versions: _, ...report } = await process.call('plan', planRequest, signal);
  const replaces = hub.mirrorAdmin.findPublisherKind(project);
  return {
    ...report,
    settings: { ...settings, baseline: report.baseline },
    commit: info.commit,
    replaces,
    readers: listReaders(hub.engine.clients, project),
  };
}
