/** One hub for a test file, with a reader in another repository, and a new pair of clones for each test. */

import { type HubProcess, startHub } from './hub-process';
import { hasGit, removeTempDirs } from './processes';
import { type CliProject, connect, newProject } from './projects';
import { createTwoClones, json } from './two-clones';

/** Call this inside `describe`. The fields are set once its tests run. */
export function useDraftTeam() {
  let count = 0;
  const team = {
    hub: undefined as unknown as HubProcess,
    reader: undefined as unknown as CliProject,
    /** The name of the current test's project. */
    project: '',
    setUp: () => {
      team.project = `shop${++count}`;
      return createTwoClones(team.hub, team.project);
    },
    /** Returns the stage and title of each of the project's entries, as the reader sees them. */
    readStages: async (type = 'decision'): Promise<string[]> => {
      const args = ['list', type, '--project', team.project];
      const { entries } = await json<{ entries: Record<'stage' | 'title', string>[] }>(team.reader, ...args);
      return entries.map(({ stage, title }) => `${stage}: ${title}`).sort();
    },
  };
  before(async function () {
    if (!hasGit) this.skip();
    team.hub = await startHub();
    team.reader = await newProject('web');
    await connect(team.reader, team.hub);
  });
  after(async () => {
    await (team.hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });
  return team;
}
