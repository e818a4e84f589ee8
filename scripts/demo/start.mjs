// `npm start`: a tour of the main features. One project shares a decision, which another finds in its feed and by a search.
// Then it shares a rule, which `ctx check` applies there. A third project is mirrored, so its ADR arrives when it is
// merged, and one of its guides answers a question.
// `npm start -- --keep` leaves everything running.

import { execFileSync, spawn } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { build, checkNode, ensureInstalled, root } from '../prepare.mjs';

const keep = process.argv.includes('--keep');
const ctxFile = path.join(root, 'dist', 'ctx.js');

let step = 0;
const printStep = (text) => console.log(`\n${(step += 1)}. ${text}`);
const printIndented = (text) => console.log(text.trimEnd().replaceAll(/^/gm, '   '));

const tourDir = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-hub-tour-'));
// Another ctx variable could point the tour at the user's own hub or its data.
const inheritedVariables = Object.entries(process.env).filter(([name]) => !name.startsWith('CTX_'));
const env = { ...Object.fromEntries(inheritedVariables), CTX_HOME: path.join(tourDir, 'user') };
const children = new Set();

/**
 * Starts `ctx`. The returned `waitForOutput(pattern)` function resolves with the first match in the process's output.
 */
function start(args, cwd) {
  const child = spawn(process.execPath, [ctxFile, ...args], { cwd, env, stdio: ['pipe', 'pipe', 'pipe'] });
  if (args[0] !== 'mcp') child.stdin.end();
  children.add(child);
  const state = { out: '', err: '', listeners: new Set() };
  for (const [stream, key] of [
    [child.stdout, 'out'],
    [child.stderr, 'err'],
  ]) {
    stream.setEncoding('utf8').on('data', (text) => {
      state[key] += text;
      for (const check of state.listeners) check();
    });
  }
  const exited = new Promise((resolve) =>
    child.once('close', (code) => {
      children.delete(child);
      resolve({ code, out: state.out, err: state.err });
      for (const check of state.listeners) check();
    }),
  );
  const waitForOutput = (pattern, deadlineMs = 15_000) =>
    new Promise((resolve, reject) => {
      const finish = (settle, value) => {
        clearTimeout(timer);
        state.listeners.delete(check);
        settle(value);
      };
      const check = () => {
        const match = pattern.exec(state.out) ?? pattern.exec(state.err);
        if (match) finish(resolve, match);
        else if (!children.has(child))
          finish(reject, new Error(`ctx ${args.join(' ')} exited early:\n${state.out}${state.err}`));
      };
      const timer = setTimeout(
        () => finish(reject, new Error(`ctx ${args.join(' ')} didn't print ${pattern}:\n${state.out}${state.err}`)),
        deadlineMs,
      );
      state.listeners.add(check);
      check();
    });
  return { child, exited, waitForOutput };
}

async function ctx(args, cwd, expectedCode = 0) {
  const { code, out, err } = await start(args, cwd).exited;
  if (code !== expectedCode) throw new Error(`ctx ${args.join(' ')} exited with ${code}:\n${out}${err}`);
  return out;
}

/** Formats a command so that it can be pasted into a shell. */
const formatCommand = (args) => `$ ctx ${args.map((arg) => (/^[\w./:@-]+$/.test(arg) ? arg : `'${arg}'`)).join(' ')}`;

async function runAndPrint(args, cwd, expectedCode = 0) {
  printIndented(formatCommand(args));
  const out = await ctx(args, cwd, expectedCode);
  if (out.trim() !== '') printIndented(out);
  return out;
}

async function makeProject(name) {
  const dir = path.join(tourDir, name);
  fs.mkdirSync(dir);
  printIndented(`$ cd ${name} && ctx init --share`);
  await ctx(['init', '--share'], dir);
  return dir;
}

/** Searches through the MCP server, as an AI agent would. */
async function askAsAgent(query, dir) {
  const { child, waitForOutput } = start(['mcp'], dir);
  const send = (message) => child.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
  const clientInfo = { name: 'tour', version: '1' };
  send({ id: 1, method: 'initialize', params: { protocolVersion: '2025-06-18', capabilities: {}, clientInfo } });
  await waitForOutput(/"id":1/);
  send({ method: 'notifications/initialized' });
  send({ id: 2, method: 'tools/call', params: { name: 'search_team_knowledge', arguments: { query } } });
  const [line] = await waitForOutput(/^.*"id":2.*$/m);
  child.stdin.end();
  return JSON.parse(line).result.content[0].text;
}

const DECISION = ['Store timestamps in UTC', '-m', 'Two services disagreed by an hour about the time of an order.'];
const RULE = [
  'timestamptz',
  'Use TIMESTAMPTZ, never TIMESTAMP',
  '--globs',
  '**/*.sql',
  '--forbid',
  String.raw`(?i)\bTIMESTAMP\b`,
  '--severity',
  'error',
];
const ADR = `# Retry payments with an idempotency key

## Status

Accepted

## Context

A timeout made us charge a customer twice.

## Decision

Every retry of a payment sends the key of its first attempt.
`;
const GUIDE = `# Background jobs

Workers run from one queue.

## Failures

A failed job runs again five times, and then goes to the dead queue.
`;
const QUERY = 'how do we store timestamps';

/** Mirrors a repository that has never seen ctx, and merges an ADR into it. */
async function showMerge(reader) {
  const dir = path.join(tourDir, 'payments');
  const settings = [
    'user.name=Ada',
    'user.email=ada@example.org',
    'commit.gpgSign=false',
    `core.hooksPath=${os.devNull}`,
  ];
  const gitEnv = Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith('GIT_')));
  const git = (...args) =>
    execFileSync('git', [...settings.flatMap((setting) => ['-c', setting]), ...args], {
      cwd: dir,
      env: gitEnv,
      stdio: 'pipe',
    });
  const commit = (file, text) => {
    fs.mkdirSync(path.dirname(path.join(dir, file)), { recursive: true });
    fs.writeFileSync(path.join(dir, file), text);
    git('add', '--all');
    git('commit', '--message', `Add ${file}`);
  };
  fs.mkdirSync(dir);
  git('init', '--initial-branch=main');
  commit('README.md', '# Payments\n');
  commit('docs/jobs.md', GUIDE);

  printStep('Ask a question in a third repository, "payments". It has no .context, but a guide has the answer.');
  await runAndPrint(['search', 'what happens to a failed job'], dir);

  printStep('Mirror "payments" with its guides. Its team doesn\'t have to use ctx.');
  await runAndPrint(['hub', 'mirror', 'payments', '--guides', '--yes'], tourDir);

  printStep('Now "billing" finds that guide too, without a clone.');
  await runAndPrint(['search', 'has anyone set up a dead queue'], reader);

  printStep('Its team merges an ADR, which reaches "billing". The hub checks once a minute, and --now skips the wait.');
  git('switch', '--create', 'retries');
  commit('docs/decisions/0001-retry-payments.md', ADR);
  git('switch', 'main');
  printIndented('$ git merge retries');
  git('merge', '--no-edit', 'retries');
  await runAndPrint(['hub', 'mirror', '--now'], tourDir);
  await runAndPrint(['search', 'retry a payment'], reader);
}

async function tour() {
  printStep('Start a hub on a free port, with its data in a temporary folder.');
  printIndented(formatCommand(['hub', 'start', '--port', '0']));
  const hub = start(['hub', 'start', '--port', '0'], tourDir);
  const [, address] = await hub.waitForOutput(/listening on (\S+)/);
  printIndented(`ctx hub listening on ${address}`);

  printStep('Connect two projects to it: "shop" and "billing".');
  const shop = await makeProject('shop');
  const billing = await makeProject('billing');

  printStep('In "shop", share a decision. In VS Code, you would run Share.');
  await runAndPrint(['add', 'decision', ...DECISION, '--share'], shop);

  printStep('In "billing", it is in the feed. VS Code shows the same feed in its sidebar.');
  await runAndPrint(['feed'], billing);

  printStep('Later, someone in "billing" searches for it.');
  await runAndPrint(['search', QUERY], billing);

  printStep('An AI agent does the same before it adds a date column.');
  printIndented(`search_team_knowledge(${JSON.stringify(QUERY)})\n\n${await askAsAgent(QUERY, billing)}`);

  console.log('\nThat is the main job: share, feed and search. Rules and mirrors build on it.');
  printStep('In "shop", turn the decision into a rule for all SQL files.');
  await runAndPrint(['add', 'rule', ...RULE, '--share'], shop);

  printStep('In "billing", follow the rules of "shop". Agents find them through AGENTS.md.');
  await runAndPrint(['rules', 'follow', 'shop'], billing);
  printIndented(`$ cat AGENTS.md\n${fs.readFileSync(path.join(billing, 'AGENTS.md'), 'utf8')}`);

  printStep('A new migration in "billing" breaks the rule, so the check fails.');
  fs.writeFileSync(path.join(billing, 'invoices.sql'), 'ALTER TABLE invoices ADD paid_at TIMESTAMP;\n');
  await runAndPrint(['check'], billing, 1);

  await showMerge(billing);
  return { address, shop, billing };
}

async function stop() {
  printStep('Stop the hub and remove the temporary files.');
  await runAndPrint(['hub', 'stop'], tourDir);
}

function printNextSteps(running) {
  console.log(`
Next steps
  npm start -- --keep         Run this tour, and keep the hub and its projects running
  npm test                    Run the quick tests (two minutes)
  npm run package             Build the VS Code extension, ctx-hub.vsix
  npm run package:cli         Build the CLI package, and print its name for npm install -g
  README.md                   Read the overview`);
  if (!running) return;
  console.log(`
The hub is running at ${running.address}
  export CTX_HOME=${env.CTX_HOME}
  alias ctx='node ${ctxFile}'
  cd ${running.shop} && ctx add learning "…" -m "…" --share
  cd ${running.billing} && ctx feed
Press Ctrl+C to stop the hub and remove the temporary files.`);
}

function cleanUp() {
  for (const child of children) child.kill('SIGKILL');
  fs.rmSync(tourDir, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
}

async function main() {
  checkNode();
  console.log('Installing and building…');
  await ensureInstalled();
  build();
  const running = await tour();
  if (keep) {
    printNextSteps(running);
    process.off('SIGINT', onInterrupt);
    await new Promise((resolve) => process.once('SIGINT', resolve));
  }
  await stop();
  if (!keep) printNextSteps();
}

const onInterrupt = () => process.exit(130);
process.once('SIGTERM', () => process.exit(143));
process.once('SIGINT', onInterrupt);
process.once('exit', cleanUp);
main().then(
  () => process.exit(0),
  (error) => {
    console.error(`\nThe tour failed: ${error.message}`);
    process.exit(1);
  },
);
