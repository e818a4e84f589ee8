/**
 * Chooses the project name for a new mirror, if the operator gave none. It should be the name that the repository's
 * clones already use. It must never be another repository's, or the mirror would retire that project's entries.
 */

import { HubError, type HubErrorOptions } from '../../core/base/errors';
import type { Membership } from '../data-dir/mirror-list';
import type { ClientDirectory } from '../state/client-directory';
import type { ClientRecord } from '../state/records';
import type { ProjectInfo } from './messages';

/** What an organization (a group of repositories that the hub follows) knows about one that it is about to mirror. */
export interface Newcomer {
  readonly member: Membership;
  /**
   * The token to fetch with. It is passed along because the organization may not be stored yet, or with an old token.
   */
  readonly token: string;
  /** Whether a name is another repository's. Copies of a template have the same history, but aren't the same. */
  readonly isReserved: (project: string) => boolean;
  /** Whether another repository is about to get a name. */
  readonly isPlanned: (project: string) => boolean;
  /** Replaces the repository's own name if that is taken. */
  readonly fallbackName: string | undefined;
}

/** A repository can't be mirrored until an operator chooses its project. */
export class ProjectTakenError extends HubError {
  /** @param reason the explanation alone, for an organization's list of problems */
  constructor(
    readonly reason: string,
    problem = reason,
    options?: HubErrorOptions,
  ) {
    super('config', problem, options);
  }
}

const askForProject = (reason: string, advice = 'Name it with --project <name>.'): HubError =>
  new ProjectTakenError(reason, `Which project is this? ${reason}`, { advice });

const getRepository = ({ repository, mirror }: ClientRecord): string | undefined => repository ?? mirror?.repository;

/**
 * Takes the name in `.context/project.yml`, or else the one that the repository's clones or its former mirror used, or
 * else its default name.
 * @param hasEntries whether a project has ever shared anything
 * @throws ProjectTakenError if the name is ambiguous, or belongs to another repository
 */
export async function chooseProject(
  info: ProjectInfo,
  clients: ClientDirectory,
  hasEntries: (project: string) => Promise<boolean>,
  newcomer: Newcomer | undefined,
): Promise<string> {
  try {
    return await requireFreeProject(info, clients, hasEntries, newcomer);
  } catch (error) {
    if (!(error instanceof ProjectTakenError) || newcomer?.fallbackName === undefined) throw error;
    return requireFreeProject({ ...info, defaultName: newcomer.fallbackName }, clients, hasEntries, newcomer);
  }
}

async function requireFreeProject(
  { repositories, recordedName, defaultName, isCopy }: ProjectInfo,
  clients: ClientDirectory,
  hasEntries: (project: string) => Promise<boolean>,
  newcomer: Newcomer | undefined,
): Promise<string> {
  if (recordedName !== undefined && isCopy)
    throw askForProject(`Its .context/project.yml records ${recordedName}, but for another repository or folder.`);

  // Find the names that the repository's clones are connected as. A client is related if it has the same Git history.
  const isRelated = (client: ClientRecord): boolean => repositories.includes(getRepository(client) ?? '');
  const isFree = (name: string): boolean => name === defaultName || newcomer?.isReserved(name) !== true;
  const activeClients = clients.list().filter(({ id }) => clients.findActive(id) !== undefined);
  const relatedProjects = new Set(activeClients.filter(isRelated).map(({ project }) => project));
  const usedNames = [...relatedProjects].filter(isFree);
  if (recordedName === undefined && usedNames.length > 1 && !usedNames.includes(defaultName))
    throw askForProject(`Its clones are connected as ${usedNames.join(' and ')}.`);

  // Choose a name. That of a removed mirror is reused, because its entries are still on the hub.
  const pastMirrors = clients
    .list()
    .filter((client) => client.mirror && isRelated(client) && !clients.findMirror(client.project));
  const pastMirror = pastMirrors.find(({ project }) => project === defaultName) ?? pastMirrors.at(-1);
  const onlyUsedName = usedNames.length === 1 ? usedNames[0] : undefined;
  const usedName = usedNames.length === 0 ? pastMirror?.project : onlyUsedName;
  const project = recordedName ?? usedName ?? defaultName;

  // An organization doesn't take a name from the history alone. The repository may be a copy of a template, and then
  // has the same history as a repository outside the organization.
  if (newcomer !== undefined && recordedName === undefined && project !== defaultName)
    throw askForProject(`It has the same history as ${project}.`);

  // Check that no other mirror has the name.
  const mirror = clients.findMirror(project);
  if (mirror !== undefined && isRelated(mirror)) {
    const forkArgument = defaultName === project ? 'another name' : `--project ${defaultName}`;
    const advice = `If it has moved, pass --project ${project}. If it is a fork, or a copy of the same template, pass ${forkArgument}.`;
    throw askForProject(`It has the same history as ${project}, which is already mirrored.`, advice);
  }
  if (mirror !== undefined || newcomer?.isPlanned(project) === true)
    throw askForProject(`${project} already has another mirror.`);

  // Check that no other repository has the name.
  if (!isFree(project)) throw askForProject(`${project} is the name of another repository.`);
  if (usedNames.includes(project)) return project;
  if (activeClients.some((client) => client.project === project && client.repository !== undefined))
    throw askForProject(`Another repository shares as ${project}.`);
  if (newcomer === undefined || project === pastMirror?.project) return project;

  // An organization adds mirrors unattended, so any sign that the name is in use is enough to refuse it.
  const isUsed = activeClients.some((client) => client.project === project) || (await hasEntries(project));
  if (isUsed) throw askForProject(`The hub already has a project named ${project}.`);
  return project;
}
