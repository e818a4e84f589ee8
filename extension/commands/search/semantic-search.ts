/** Semantic search in the editor: asking the hubs, asking the user for consent, and turning it on for the local hub. */

import { HubError } from '../../../core/base/errors';
import type { QueryAccess } from '../../../core/client/catalog/query-access';
import { requestSimilar, type SimilarResponse } from '../../../core/client/catalog/similar-request';
import { updateConnection } from '../../../core/client/state/connection-file';
import { forgetConsent } from '../../../core/client/state/query-consent';
import { hashHostName } from '../../../core/machine/host-name-hash';
import { isSemanticQuery } from '../../../core/reading/search/meaning';
import { showConfirmation, showInfo, showSuccess } from '../../common/vscode-helpers';
import type { Project } from '../../project/project';
import { readAccess } from '../../project/query-access';
import type { App } from '../common/app';
import { toggleConsent } from '../common/query-consent';

/** How long to wait for the hub. Keyword results are already on the screen, so this can be longer than in the CLI. */
const TIMEOUT_MS = 2_000;

/** Returns the responses for the projects whose hub may see the query. */
export async function findSimilar(
  projects: readonly Project[],
  text: string,
  signal: AbortSignal,
): Promise<ReadonlyMap<Project, SimilarResponse>> {
  const responses = new Map<Project, SimilarResponse>();
  const ask = async (project: Project): Promise<void> => {
    const access = await readAccess(project, 'semantic-search');
    if (access?.state !== 'on') return;
    const requestSignal = AbortSignal.any([signal, AbortSignal.timeout(Math.max(TIMEOUT_MS, access.minWaitMs))]);
    responses.set(project, await requestSimilar(access, text, {}, requestSignal));
  };
  if (isSemanticQuery(text)) await Promise.all(projects.map(ask));
  return responses;
}

const isLocalHub = async (app: App, { connection }: QueryAccess): Promise<boolean> =>
  connection.hub_id === (await app.hub.localId()) && (await app.hub.find()) !== undefined;

/** Returns a project for which the search should offer semantic search. */
export async function findProjectToOffer(
  app: App,
  projects: readonly Project[],
  hasResults: boolean,
): Promise<Project | undefined> {
  for (const project of projects) {
    const access = await readAccess(project, 'semantic-search');
    if (access?.state === 'unanswered') return project;
    if (access?.state === 'not_offered' && !hasResults && (await isLocalHub(app, access))) return project;
  }
  return undefined;
}

const LOCAL_HUB_DETAIL =
  'Search will also find English entries that say the same in other words. Your local hub restarts, downloads a ' +
  '23 MB model from huggingface.co, and uses about 400 MB more memory. The model runs on this machine.';

async function toggleLocalHub(app: App, { paths }: Project, { connection, state }: QueryAccess): Promise<boolean> {
  const isOn = state === 'on';
  const isConfirmed = isOn
    ? await showConfirmation('Turn off semantic search?', 'Your local hub restarts without the model.', 'Turn Off')
    : await showConfirmation('Turn on semantic search?', LOCAL_HUB_DETAIL, 'Turn On');
  if (!isConfirmed) return false;
  await forgetConsent(process.env, connection, 'semantic-search');
  await app.hub.setSemanticSearch(!isOn);
  // The project would learn this when it reconnects, but the user may search before that.
  await updateConnection(paths, process.env, connection, { semantic_machine: isOn ? undefined : hashHostName() });
  return true;
}

export async function toggleSemanticSearch(app: App, project: Project): Promise<void> {
  const access = await readAccess(project, 'semantic-search');
  if (access === undefined) throw new HubError('config', `${project.name} is not connected to a hub.`);
  const { state } = access;
  const restartsHub = (state === 'on' || state === 'not_offered') && (await isLocalHub(app, access));
  if (state === 'not_offered' && !restartsHub)
    return void showInfo(
      "Your hub doesn't offer semantic search. Its operator can add --semantic-search to ctx hub start.",
    );
  const isChanged = restartsHub
    ? await toggleLocalHub(app, project, access)
    : await toggleConsent(access, 'Turn off semantic search?', 'The hub will no longer get your queries for this.');
  if (isChanged) showSuccess(`Semantic search is ${state === 'on' ? 'off' : 'on'}`);
}
