/**
 * Decides which project on the hub a folder connects to, and saves the name for other clones in the "project file",
 * `.context/project.yml`. A `ProjectRecord` is that file's content. `registration.ts` calls `chooseProject`.
 */

import fs from 'node:fs';
import type { AskGit } from '../../base/ask-git';
import { HubError, onHubError } from '../../base/errors';
import type { Env } from '../../machine/files/platform';
import { PROJECT_FILE } from '../../machine/git/project-settings';
import { toSingleLine } from '../../model/entry/untrusted-text';
import type { CheckoutMatch, NameCheck } from '../../model/protocol/repository-identity';
import { getDefaultProjectName, type ProjectPaths } from '../project/project-directory';
import {
  describeMismatch,
  getOriginName,
  type ProjectLocation,
  type ProjectRecord,
  readProjectFile,
  readProjectLocation,
  writeProjectFile,
} from '../project/project-file';
import { suggestProjectName } from '../project/project-name';
import { findPreviousFolder, readConnection, readFolderConnection } from '../state/connection-file';
import { findMainProject } from '../state/worktree-link';
import type { FindProjectUse } from './project-use';

/** Thrown before anything is registered, when only the user can tell which project is meant. */
export class ProjectChoiceError extends HubError {
  constructor(
    reason: string,
    readonly knownNames: readonly string[],
    readonly newName: string,
  ) {
    super('config', `Which project is this? ${reason}`, {
      advice:
        knownNames.map((name) => `\nIf it is ${name}: ctx init --share --project ${name}`).join('') +
        `\nIf it is a new project, such as a fork or a copy of a template: ctx init --share --project ${newName}`,
    });
  }
}

/** A project that was connected from this folder of this repository, or of a fork of it. */
export interface MatchingProject {
  readonly name: string;
  readonly match: CheckoutMatch;
}

interface ChoiceRequest {
  readonly paths: ProjectPaths;
  readonly env: Env;
  readonly askGit?: AskGit;
  /** The name that the user gave. */
  readonly requestedName: string | undefined;
  /** The name under which this folder is already connected. */
  readonly connectedName: string | undefined;
  /** Whether that connection is to the hub that is being asked. */
  readonly isSameHub: boolean;
  /** The names that the hub has rejected so far, because they belong to other repositories. */
  readonly takenNames: readonly string[];
  /** A name that the hub has rejected only because of the remote, so it may be this repository's after all. */
  readonly doubtfulName: string | undefined;
  readonly findUse: FindProjectUse;
  /** Lists the projects that the hub mirrors from this folder of this repository, or of a fork of it. */
  readonly listMirroredNames: () => Promise<readonly string[]>;
  /** Lists only the projects that the user may read. */
  readonly findMatches: () => Promise<readonly MatchingProject[]>;
}

export interface ProjectChoice {
  readonly name: string;
  /** The project that this folder's entries have belonged to until now, if that is a different one. */
  readonly formerName?: string | undefined;
  /** The new content of the project file, if it should change. */
  readonly record?: ProjectRecord | undefined;
  /** Set if nothing shows that the name is this repository's on this hub, so the hub has to check it. */
  readonly nameCheck?: NameCheck;
  /** What the user should know about the name. */
  readonly notice?: string | undefined;
}

const toRecord = (name: string, { origin, folder }: ProjectLocation): ProjectRecord => ({ name, origin, folder });

const describeSecondProject = (name: string, formerName: string): string =>
  `This doesn't rename ${formerName}: ${name} is a separate project. Shared entries, followers of its rules, CI links ` +
  `and read limits stay with ${formerName}. Followers get no more updates until they follow ${name}. ` +
  `To go back: ctx connection register --project ${formerName}`;

/** Uses the name that the user gave, and decides whether to record it and what to warn about. */
async function chooseRequestedName(
  name: string,
  { paths, connectedName, findUse, askGit }: ChoiceRequest,
): Promise<ProjectChoice> {
  // An invalid file is replaced.
  const record = await readProjectFile(paths).catch(onHubError(() => undefined, 'config'));
  const location = await readProjectLocation(paths, record, askGit);
  const matchesLocation = record !== undefined && describeMismatch(record, location, record.name) === undefined;
  const currentName = connectedName ?? (matchesLocation ? record.name : undefined);
  const previousName = currentName ?? record?.name;
  const formerName = previousName === name ? undefined : previousName;

  // A contributor's fork must not change the file for the original repository.
  const isAlreadyInFile = record?.name === name && record.origin !== undefined;
  const moveHint = `If the project has moved for good, set "origin" in ${PROJECT_FILE} to its new address, so that other clones aren't asked.`;
  const unchangedNotice = isAlreadyInFile && !matchesLocation && connectedName === undefined ? moveHint : undefined;

  // Leaving an empty project for an existing one corrects a mistake, and nothing stays behind.
  const leavesProject =
    currentName !== undefined &&
    currentName !== name &&
    ((await findUse(name)) === 'unused' || (await findUse(currentName)) !== 'unused');

  return {
    name,
    formerName,
    record: isAlreadyInFile ? undefined : toRecord(name, location),
    notice: leavesProject ? describeSecondProject(name, currentName) : unchangedNotice,
  };
}

/**
 * Keeps a name that the project already has, unless it is another repository's on this hub. One that was both moved and
 * rewritten looks like another too, so only the user can tell. Another remote alone doesn't count, because repositories move.
 */
async function keepName(name: string, { paths, takenNames }: ChoiceRequest): Promise<ProjectChoice> {
  if (!takenNames.includes(name)) return { name, nameCheck: 'by_history' };
  const reason = `On this hub, ${name} is the name of a repository with a different history.`;
  throw new ProjectChoiceError(reason, [name], await suggestProjectName(paths.root, name));
}

/** Names a project whose folder has the name of another repository. Every clone of it arrives at the same name. */
async function chooseUniqueName(
  folderName: string,
  { paths, takenNames, findUse }: ChoiceRequest,
  location: ProjectLocation,
): Promise<ProjectChoice> {
  const suggestion = await suggestProjectName(paths.root, getOriginName(location) ?? folderName);
  let name = suggestion;
  // Leave room for the number, because a name has at most 64 characters.
  for (let number = 2; takenNames.includes(name); number++) name = `${suggestion.slice(0, 60)}-${number}`;

  const notice =
    `A different repository is already named ${folderName}, so this project is named ${name}. ` +
    `To join ${folderName} instead: ctx init --share --project ${folderName}`;
  const record = (await findUse(name)) === 'unused' ? toRecord(name, location) : undefined;
  return { name, record, notice, nameCheck: 'by_remote' };
}

async function listSameRemote({ findMatches }: ChoiceRequest): Promise<string[]> {
  const projects = await findMatches();
  return projects.filter(({ match }) => match === 'remote').map(({ name }) => name);
}

/** Joins the project of another clone. Only that clone writes the project file, which would block a pull here. */
function joinProject(name: string, { paths }: ChoiceRequest): ProjectChoice {
  if (name === getDefaultProjectName(paths.root)) return { name };
  return { name, notice: `This repository is already connected as ${name}, so this folder joins that project.` };
}

/** Uses the name in the project file, unless the file may have been copied from another project. */
async function confirmRecordedName(
  record: ProjectRecord,
  request: ChoiceRequest,
  location: ProjectLocation,
  copiedFrom: string | undefined,
): Promise<ProjectChoice> {
  const { paths, findUse } = request;
  const { name } = record;
  const folderName = getDefaultProjectName(paths.root);
  const findDoubt = async (): Promise<string | undefined> => {
    // With either name, the user could see which project this is without opening the file.
    if ([folderName, getOriginName(location)].includes(name)) return undefined;
    if (copiedFrom !== undefined && location.origin === undefined)
      return `This folder is a copy of ${toSingleLine(copiedFrom, 200)}, which is connected as ${name}.`;
    if (name === (await suggestProjectName(paths.root, getOriginName(location) ?? folderName))) return undefined;
    if ((await findUse(name)) !== 'others') return undefined;
    return `${PROJECT_FILE} records ${name}, but other users share under that name, possibly from another repository.`;
  };

  const doubt = describeMismatch(record, location, folderName) ?? (await findDoubt());
  if (doubt === undefined) return keepName(name, request);

  // The file is out of date after a move, and in a fork until its own name is merged.
  const [sameRemoteName, ...otherNames] = await listSameRemote(request);
  if (sameRemoteName !== undefined && otherNames.length === 0) return joinProject(sameRemoteName, request);
  const knownNames = sameRemoteName === undefined ? [name] : [...new Set([name, sameRemoteName, ...otherNames])];
  const newName = [folderName, getOriginName(location)].find(
    (candidate) => candidate !== undefined && !knownNames.includes(candidate),
  );
  throw new ProjectChoiceError(doubt, knownNames, newName ?? (await suggestProjectName(paths.root, name)));
}

/**
 * Finds the project that the hub already has for a repository without a project file.
 * @throws ProjectChoiceError if it has several, or only one that may be the original of a fork
 */
async function findKnownProject(request: ChoiceRequest, location: ProjectLocation): Promise<ProjectChoice | undefined> {
  const { paths } = request;
  const name = getDefaultProjectName(paths.root);
  const sameRemoteNames = await listSameRemote(request);
  const [sameRemoteName] = sameRemoteNames;
  if (sameRemoteName !== undefined && sameRemoteNames.length === 1) return joinProject(sameRemoteName, request);

  const mirroredNames = await request.listMirroredNames();
  const mirroredName = [getOriginName(location), name].find((candidate = '') => mirroredNames.includes(candidate));
  if (mirroredName !== undefined) return { name: mirroredName };

  const ask = async (reason: string, names: readonly string[]): Promise<never> => {
    throw new ProjectChoiceError(
      reason,
      names,
      names.includes(name) ? await suggestProjectName(paths.root, name) : name,
    );
  };
  if (sameRemoteNames.length > 1) return ask('Several projects were connected from this repository.', sameRemoteNames);
  // A fork has the same first commit, so only the user can tell.
  if (mirroredNames[0] !== undefined)
    return ask(`The hub mirrors this repository as ${mirroredNames[0]}.`, mirroredNames);

  const projects = await request.findMatches();
  if (projects.length === 0) return undefined;
  if (projects.some((project) => project.name === name && project.match === 'likely')) return { name };
  const names = projects.map((project) => project.name);
  return ask(`The hub knows this repository, or a fork of it, as ${names.join(' and ')}.`, names);
}

/** Names a project that the hub doesn't know yet after its folder. */
async function chooseFolderName(request: ChoiceRequest, location: ProjectLocation): Promise<ProjectChoice> {
  const { paths, findUse } = request;
  const name = getDefaultProjectName(paths.root);
  const { doubtfulName } = request;
  if (doubtfulName !== undefined) {
    const reason =
      `On this hub, ${doubtfulName} is a repository with another remote. One of the two was connected without ` +
      "its history, so ctx can't tell whether they are related.";
    throw new ProjectChoiceError(reason, [doubtfulName], await suggestProjectName(paths.root, doubtfulName));
  }
  if (request.takenNames.includes(name)) return chooseUniqueName(name, request, location);

  // Only the first clone writes the file. In any other, an untracked copy would block the pull that brings it.
  if ((await findUse(name)) !== 'unused') return { name, nameCheck: 'by_remote' };
  const originName = getOriginName(location) ?? name;
  if (originName === name || (await findUse(originName)) === 'unused')
    return { name, record: toRecord(name, location), nameCheck: 'by_remote' };
  const notice =
    `This clone's origin is named ${originName}, which is a project on the hub, but its folder makes it a new project, ${name}. ` +
    `To connect to ${originName} instead: ctx init --share --project ${originName}`;
  return { name, formerName: originName, notice, nameCheck: 'by_remote' };
}

/**
 * Chooses the first of these names:
 *
 * 1. the one that the user gave
 * 2. the one under which the folder is connected
 * 3. that of its main checkout, if it is a worktree
 * 4. that of the folder that it was moved from
 * 5. the one in the project file
 * 6. that of another clone of the same remote
 * 7. the folder's own name, or a unique one if another repository has that
 *
 * @throws ProjectChoiceError if the project file may belong to another project
 */
export async function chooseProject(request: ChoiceRequest): Promise<ProjectChoice> {
  const { paths, env, requestedName, connectedName } = request;
  if (requestedName !== undefined) return chooseRequestedName(requestedName, request);
  if (connectedName !== undefined)
    return request.isSameHub ? { name: connectedName } : keepName(connectedName, request);

  const mainProject = findMainProject(paths, env);
  const mainConnection = mainProject && (await readConnection(mainProject, env).catch(() => undefined));
  if (mainConnection !== undefined) return { name: mainConnection.project };

  const previousFolder = await findPreviousFolder(paths, env).catch(onHubError(() => undefined));
  const wasMoved = previousFolder !== undefined && !fs.existsSync(previousFolder.realRoot);
  const movedConnection = wasMoved ? await readFolderConnection(previousFolder) : undefined;
  if (movedConnection !== undefined) return { name: movedConnection.project };

  const record = await readProjectFile(paths);
  const location = await readProjectLocation(paths, record, request.askGit);
  if (record === undefined) return (await findKnownProject(request, location)) ?? chooseFolderName(request, location);
  return confirmRecordedName(record, request, location, previousFolder?.realRoot);
}

/**
 * Writes the project file if it should change.
 * @returns whether it did
 */
export async function saveProjectChoice(paths: ProjectPaths, { record }: ProjectChoice): Promise<boolean> {
  if (record === undefined) return false;
  const currentRecord = await readProjectFile(paths).catch(onHubError(() => undefined));
  if (JSON.stringify(currentRecord) === JSON.stringify(record)) return false;
  await writeProjectFile(paths, record);
  return true;
}
