/** AI agent support: the MCP servers for agents in VS Code, and the setup files for external agents. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { removeTempDirs, until } from '../../../support/processes';
import { newUpstream } from '../../../support/upstream';
import { closeOpened, connectBoth, extensionApi, homeDir, openProject, project, run, show } from './host';

describe('agents', () => {
  before(connectBoth);

  it('get a server for each project, run by the editor’s own Node from a copy outside the extension', async () => {
    const servers = await (await extensionApi()).agentServers();
    const folders = servers.map(({ cwd }) => cwd?.fsPath);
    assert.deepEqual(folders, [project('alpha').root, project('beta').root]);
    for (const { command, args } of servers) {
      assert.equal(command, process.execPath);
      assert.ok(args[0]?.startsWith(path.join(homeDir(), '.ctx', 'bin')), args[0]);
    }
  });

  it('can search the project’s entries once VS Code starts the server', async () => {
    const [server] = await (await extensionApi()).agentServers();
    const id = `ctx-hub.ctx-hub/${server?.label}`;
    await vscode.commands.executeCommand('workbench.mcp.startServer', id, { autoTrustChanges: true });
    const tool = await until('the editor knows the tool', () =>
      vscode.lm.tools.find(({ name }) => name.includes('search_team_knowledge')),
    );
    const input = { query: 'utc time zone' };
    const { content } = await vscode.lm.invokeTool(tool.name, { input, toolInvocationToken: undefined });
    assert.match(JSON.stringify(content), /Use UTC everywhere/);
  });

  it('can search a repository that has only guides', async () => {
    const knownNames = vscode.lm.tools.map(({ name }) => name);
    await openProject(newUpstream('manual', { 'docs/jobs.md': '# Jobs\n\nA job is retried five times.\n' }).dir);
    try {
      const findTool = async (): Promise<vscode.LanguageModelToolInformation | undefined> => {
        await vscode.commands.executeCommand('workbench.mcp.startServer', 'ctx-hub.ctx-hub/ctx manual', {
          autoTrustChanges: true,
        });
        return vscode.lm.tools.find(({ name }) => name.includes('search_team_knowledge') && !knownNames.includes(name));
      };
      const tool = await until('the editor knows the tool', findTool, 60_000);
      const input = { query: 'job retries' };
      const { content } = await vscode.lm.invokeTool(tool.name, { input, toolInvocationToken: undefined });
      assert.match(JSON.stringify(content), /retried five times/);
    } finally {
      await closeOpened();
      removeTempDirs();
    }
  });

  it('outside VS Code are set up by the CLI, in the current project only', async () => {
    await show(project('alpha').files.decision);
    await run('setUpAgents');
    const pointers = (['alpha', 'beta'] as const).map((name) => path.join(project(name).root, 'AGENTS.md'));
    assert.deepEqual(pointers.map(fs.existsSync), [true, false]);
  });
});
