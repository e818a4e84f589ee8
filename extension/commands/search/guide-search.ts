/** Other projects' guides in the editor: which hubs a search asks for them, and turning that on or off. */

import { HubError } from '../../../core/base/errors';
import { HubGuideSearch } from '../../../core/client/catalog/hub-guides';
import { allowQueries } from '../../../core/client/catalog/query-access';
import { showInfo, showSuccess } from '../../common/vscode-helpers';
import type { Project } from '../../project/project';
import { readAccess } from '../../project/query-access';
import { toggleConsent } from '../common/query-consent';

interface GuideSearches {
  /** For the projects whose hub may see the query. Nothing has been sent yet. */
  readonly searches: ReadonlyMap<Project, HubGuideSearch>;
  /** A project whose hub has guides, if the user hasn't been asked about them. */
  readonly projectToOffer: Project | undefined;
}

export async function prepareGuideSearches(projects: readonly Project[], text: string): Promise<GuideSearches> {
  const searches = new Map<Project, HubGuideSearch>();
  let projectToOffer: Project | undefined;
  for (const project of projects) {
    const access = await readAccess(project, 'guide-search');
    if (access?.state === 'on') searches.set(project, new HubGuideSearch(access, { text }));
    if (access?.state === 'unanswered') projectToOffer ??= project;
  }
  return { searches, projectToOffer };
}

export async function toggleGuideSearch(project: Project): Promise<void> {
  const access = await readAccess(project, 'guide-search');
  if (access === undefined) throw new HubError('config', `${project.name} is not connected to a hub.`);
  if (access.state === 'not_offered')
    return void showInfo('Your hub has no guides for you. Its operator can add --guides to ctx hub mirror.');
  const detail = 'You and your AI agents will still find the guides in your checkout.';
  if (!(await toggleConsent(access, "Stop searching other projects' guides?", detail))) return;
  const wasOn = access.state === 'on';
  // As on the command line, turning this off also applies to agents, but turning it on doesn't.
  if (wasOn) await allowQueries(process.env, access.connection, 'agent-guide-search', false);
  showSuccess(`Search now ${wasOn ? 'leaves out' : 'includes'} other projects' guides`);
}
