/**
 * Released commands, flags, exit codes, routes, metrics, MCP tools and settings exist in every later version. JSON
 * output fields are checked in `test/integration/cli/command-line/json-output.test.ts`, which runs every command.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { ERROR_CODE_INFO } from '../../core/base/errors';
import { connectAgent, startAgent, type AgentClient } from '../support/agent-client';
import { makeAuthority, makePair } from '../support/certificates';
import { freePorts, secretFileIn, startNode } from '../support/cluster-processes';
import { startHub } from '../support/hub-process';
import { ctx, removeTempDirs, tempDir, userEnv } from '../support/processes';
import { newProject, succeeded } from '../support/projects';
import { assertKept, membersOf, readKept } from '../support/released-interfaces';
import { runCommand } from '../support/run-command';

/** Lists all commands and command groups in the completion script. */
async function commandNames(home: string): Promise<readonly string[]> {
  const { stdout } = succeeded(await ctx(['completion', 'bash'], { cwd: home, env: userEnv(home) }));
  return [...stdout.matchAll(/^ {8}'([^']*)'\) words='[^']*--help[^']*' ;;$/gm)].map(([, name = '']) => name);
}

/** Extracts a command's interface from its help: arguments, flags with their defaults, and exit codes. */
function formsOf(name: string, help: string): readonly string[] {
  const command = `ctx ${name}`.trim();
  const [, usage = ''] = /^Usage: (.*(?:\n .*)*)/.exec(help) ?? [];
  const args = usage.match(/[<[][a-z][^\]>]*[\]>]/g)?.filter((word) => !/^\[(?:options|command)\]$/.test(word)) ?? [];
  const needed = args.filter((word) => word.startsWith('<')).length;
  const isOpen = args.some((word) => word.includes('...'));
  const counts = Array.from({ length: args.length - needed + 1 }, (_, at) => `${command}: ${needed + at} words`);
  const flags = (help.match(/^ {2}-.*(?:\n {3}.*)*/gm) ?? []).flatMap((option) => {
    const [, forms = '', about = ''] = /^ {2}(-.*?)(?: {2,}|\n +)([\s\S]*)$/.exec(option) ?? [];
    const value = /[<[]/.test(forms) ? ' <value>' : '';
    const [, standard] = /\(default: ([^\s;)]+)[;)]/.exec(about.replaceAll(/\s+/g, ' ')) ?? [];
    return forms
      .split(/[ ,]+/)
      .filter((word) => word.startsWith('-') && !['-h', '--help'].includes(word))
      .flatMap((flag) => [
        `${command} ${flag}${value}`,
        ...(standard === undefined ? [] : [`${command} ${flag}: ${standard} if left out`]),
      ]);
  });
  const [, exits = ''] = /^Exit codes[^:]*:\s((?:.+\n?)*)/m.exec(help) ?? [];
  const codes = [...exits.matchAll(/(?<=^|\s)(\d{1,3})(?= +[a-z])/gi)].map(
    ([, code = '']) => `${command}: exit code ${code}`,
  );
  return [...counts, ...(isOpen ? [`${command}: more words`] : []), ...flags, ...codes];
}

/** Lists the MCP tool arguments, one per line, with their types, allowed values, and whether they are optional. */
async function toolArguments(agent: AgentClient): Promise<readonly string[]> {
  const tools = await agent.tools();
  await agent.close();
  const schema = z.looseObject({
    properties: z.record(z.string(), z.looseObject({ type: z.unknown(), enum: z.array(z.string()).optional() })),
    required: z.array(z.string()).default([]),
  });
  return tools.flatMap(({ name, inputSchema }) => {
    const { properties, required } = schema.parse(inputSchema);
    return Object.entries(properties).flatMap(([argument, { type, enum: words }]) => [
      `${name} ${argument}: ${String(type)}`,
      ...(words ?? []).map((word) => `${name} ${argument}: "${word}"`),
      ...(required.includes(argument) ? [] : [`${name} ${argument}: may be left out`]),
    ]);
  });
}

/** Whether the parser accepts a flag that the help no longer shows, given as `ctx agent --client <value>`. */
async function acceptsHiddenFlag(line: string, home: string): Promise<boolean> {
  const words = line.replace('<value>', '1').split(' ').slice(1);
  // The parser reports the first unknown flag, and does not run the command.
  const { stderr } = await runCommand([...words, '--no-such-flag'], { cwd: home, env: userEnv(home) });
  return stderr.includes("'--no-such-flag'");
}

describe('released interfaces', () => {
  after(removeTempDirs);

  it('every command has the same arguments, flags and exit codes', async () => {
    const home = tempDir();
    const names = await commandNames(home);
    assert.ok(names.length > 50, `only ${names.length} commands`);
    const forms: string[] = [];
    // A released command may be hidden from help and completion, but it must still work.
    const releasedNames = readKept('commands').flatMap((line) => /^ctx ([a-z ]+): \d words$/.exec(line)?.[1] ?? []);
    const waiting = [...new Set([...names, ...releasedNames])];
    const ask = async (): Promise<void> => {
      for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
        const words = name === '' ? [] : name.split(' ');
        const { stdout } = succeeded(await runCommand([...words, '--help'], { cwd: home, env: userEnv(home) }));
        forms.push(...formsOf(name, stdout));
      }
    };
    await Promise.all(Array.from({ length: 4 }, ask));
    const hiddenFlags = readKept('commands').filter((line) => /^ctx [^:]*-[^:]*$/.test(line) && !forms.includes(line));
    for (const line of hiddenFlags) if (await acceptsHiddenFlag(line, home)) forms.push(line);
    for (const [code, { exit, close, http, retry }] of Object.entries(ERROR_CODE_INFO))
      forms.push(`error ${code}: exit code ${exit}, close ${close}, HTTP ${http}, ${retry ? 'retry' : 'no retry'}`);
    assertKept('commands', forms);
  });

  it('a hub serves the same HTTP routes and metrics', async () => {
    const folder = tempDir('ctx-node');
    const pair = await makePair(folder, 'hub', { authority: await makeAuthority(folder, 'ours') });
    const [port = 0] = await freePorts(1);
    const hub = await startNode({
      dataDir: path.join(folder, 'data'),
      port,
      peers: [`127.0.0.1:${port}`],
      secretFile: secretFileIn(folder),
      args: ['--tls-cert', pair.certFile, '--tls-key', pair.keyFile],
    });
    const found: string[] = [];
    const get = async (route: string): Promise<string> => {
      const headers = { authorization: `Bearer ${hub.adminToken}` };
      const answer = await fetch(`http://127.0.0.1:${port}${route}`, { headers, redirect: 'manual' });
      found.push(`GET ${route}: HTTP ${answer.status}`);
      return answer.text();
    };
    for (const route of ['/healthz', '/readyz', '/v1/status'])
      found.push(...membersOf(JSON.parse(await get(route)), `GET ${route}`));
    for (const [, name = '', type = ''] of (await get('/metrics')).matchAll(/^# TYPE (\S+) (\S+)$/gm))
      found.push(`metric ${name}: ${type}`);
    for (const route of ['/', '/e/1', '/projects', '/hub', '/join', '/v1/entries', '/v1/projects', '/v1/hub'])
      await get(route);
    await hub.stop();
    assertKept('hub', found);
  });

  it('the MCP server has the same tools and arguments', async () => {
    assertKept('agent-tools', await toolArguments(await startAgent(await newProject('shop'))));
  });

  it("the hub's MCP endpoint has the same tools", async () => {
    const hub = await startHub();
    const home = tempDir();
    const invite = ['hub', 'invite', 'helper', '--agent', '--json', '--data-dir', hub.dataDir];
    const { stdout } = succeeded(await runCommand(invite, { cwd: home, env: userEnv(home) }));
    const token = z.looseObject({ header: z.string() }).parse(JSON.parse(stdout)).header.split(' ').at(-1) ?? '';
    const tools = await toolArguments(await connectAgent(hub.address, token));
    await hub.stop();
    assertKept('agent-tools-of-hub', tools);
  });

  it('the extension has the same commands, settings and views', () => {
    const setting = z.looseObject({ type: z.unknown(), default: z.unknown(), scope: z.string() });
    const named = z.array(z.looseObject({ id: z.string() }));
    const manifest = z
      .looseObject({
        name: z.string(),
        publisher: z.string(),
        engines: z.record(z.string(), z.string()),
        bin: z.record(z.string(), z.string()),
        contributes: z.looseObject({
          commands: z.array(z.looseObject({ command: z.string() })),
          configuration: z.array(z.looseObject({ properties: z.record(z.string(), setting) })),
          views: z.record(z.string(), named),
          walkthroughs: named,
          mcpServerDefinitionProviders: named,
        }),
      })
      .parse(JSON.parse(fs.readFileSync('package.json', 'utf8')));
    const { commands, configuration, views, walkthroughs, mcpServerDefinitionProviders } = manifest.contributes;
    const settings = configuration.flatMap(({ properties }) => Object.entries(properties));
    assertKept('editor', [
      `extension: ${manifest.publisher}.${manifest.name}`,
      ...Object.entries(manifest.engines).map(([engine, range]) => `runs with ${engine}: ${range}`),
      ...Object.keys(manifest.bin).map((name) => `program: ${name}`),
      ...commands.map(({ command }) => `command: ${command}`),
      ...settings.flatMap(([name, { type, default: standard, scope }]) => [
        `setting ${name}: ${String(type)}`,
        `setting ${name}, scope: ${scope}`,
        `setting ${name}, default: ${JSON.stringify(standard)}`,
      ]),
      ...Object.entries(views).flatMap(([container, all]) => all.map(({ id }) => `view: ${container}/${id}`)),
      ...walkthroughs.map(({ id }) => `walkthrough: ${id}`),
      ...mcpServerDefinitionProviders.map(({ id }) => `servers for agents: ${id}`),
    ]);
  });
});
