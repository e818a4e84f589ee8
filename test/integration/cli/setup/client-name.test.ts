/** The name under which a project's entries are shared. */

import assert from 'node:assert/strict';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { readConnection } from '../../../../core/client/state/connection-file';
import { getPersonName } from '../../../../core/model/protocol/roles';
import { git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, newProject } from '../../../support/projects';

describe('the default client name (needs Git)', () => {
  let hub: HubProcess;

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });

  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  async function register(project: CliProject): Promise<string> {
    await connect(project, hub);
    return getPersonName((await readConnection(projectPaths(project.dir), project.env))?.client ?? '');
  }

  function setGitName(project: CliProject): CliProject {
    git(project, 'config', '--global', 'user.name', 'Ada Lovelace');
    return project;
  }

  it("is Git's user name", async () => {
    assert.equal(await register(setGitName(await newProject('fresh'))), 'ada-lovelace');
  });

  it('stays the account name for a project that already uses it, also in a second folder', async () => {
    const first = await newProject('known');
    const account = await register(first);
    assert.equal(await register(setGitName(first)), account);
    assert.equal(await register(setGitName(await newProject('known'))), account);
    assert.equal((await first.ctx(['sync'])).code, 0, "the first folder's token is still valid");
  });
});
