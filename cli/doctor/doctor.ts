/** `ctx doctor` checks the local setup and the hub connection, and suggests a fix for the first problem. */

import fs from 'node:fs';
import type { Command } from 'commander';
import { HubError, onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { getImportHistoryPath } from '../../core/client/project/import-history';
import { describeSearchedFolders, findProject } from '../../core/client/project/project-directory';
import { findReadableProject, findRepository } from '../../core/client/records/find-project';
import { readConnection } from '../../core/client/state/connection-file';
import { userHome } from '../../core/machine/files/platform';
import { type PublicAddress, requirePublicAddress } from '../../core/model/protocol/public-address';
import { addCommand, printResult, type JsonFlag, sanitizeLine } from '../common/output';
import { listThemeFiles } from '../import/theme-files';
import { checkAgents } from './agent-checks';
import { type CheckResult, type CheckResults, skippedResult, unreadableResult } from './check-result';
import { checkGuides } from './guide-checks';
import { checkConnection, checkHub, checkLocalHub, findHubToCheck } from './hub-checks';
import {
  checkCommand,
  checkContextFiles,
  checkDisk,
  checkGit,
  checkImports,
  checkKeyFile,
  checkOutbox,
  checkUserFolder,
  checkVersion,
} from './local-checks';
import { checkRecords, checkSettings } from './record-checks';
import { checkSignIn } from './sign-in-checks';

const catchUnreadable = (result: Promise<CheckResult>): Promise<CheckResult> =>
  result.catch(onHubError(unreadableResult));

async function runChecks(
  version: string,
  requestedHub: PublicAddress | undefined,
  io: ProgramIo,
): Promise<CheckResults> {
  const paths = findProject(io.cwd, userHome(io.env));
  const connection = paths && (await readConnection(paths, io.env).catch(onHubError((error) => error)));
  const machineResults = {
    version: checkVersion(version),
    permissions: await checkUserFolder(io),
    disk: await checkDisk(io),
    'local hub': await catchUnreadable(checkLocalHub(connection, io)),
    'key file': await checkKeyFile(io),
  };

  const hub = requestedHub ?? (await findHubToCheck(connection, io));
  const signInResults = hub && (await checkSignIn(hub, hub === requestedHub, io));

  const readable = await findReadableProject(io.cwd, io.env);
  const checkout = readable ?? findRepository(io.cwd, userHome(io.env));
  const documentResults = {
    ...(readable && (await checkRecords(readable, io.env))),
    ...(checkout && (await checkGuides(checkout, io))),
  };

  if (paths === undefined) {
    const searchedFolders = sanitizeLine(describeSearchedFolders(io.cwd, userHome(io.env)));
    const projectResult = skippedResult(`no .context ${searchedFolders}`, 'Create it: ctx init');
    return {
      ...machineResults,
      ...signInResults,
      project: projectResult,
      ...documentResults,
      command: checkCommand(io),
    };
  }

  const hasImports = fs.existsSync(getImportHistoryPath(paths)) || listThemeFiles(paths).length > 0;
  const projectResults = {
    project: await catchUnreadable(checkSettings(paths)),
    ...documentResults,
    'context files': await catchUnreadable(checkContextFiles(paths)),
    git: await catchUnreadable(checkGit(paths)),
    ...(hasImports ? { imports: await catchUnreadable(checkImports(paths, io)) } : {}),
  };

  const isConnected = connection !== undefined && !(connection instanceof HubError);
  return {
    ...machineResults,
    ...signInResults,
    ...projectResults,
    connection: await checkConnection(connection, paths, io),
    ...(isConnected ? await checkHub(connection, paths, io) : {}),
    outbox: await catchUnreadable(checkOutbox(paths, io)),
    agents: await checkAgents(paths, io),
    command: checkCommand(io),
  };
}

const STATUS_LABELS = { ok: 'ok  ', warning: 'WARN', failed: 'FAIL', skipped: '-   ' } as const;
/** Starts a continuation line of a message. It is indented past the status and name columns. */
const INDENT = `\n${' '.repeat(21)}`;

interface DoctorContext {
  readonly io: ProgramIo;
  readonly version: string;
  readonly exit: { code: number };
}

type DoctorFlags = JsonFlag & { readonly hub?: string };

type NamedResult = CheckResult & { readonly name: string };

/** Formats a line for each check, and then what to do about the first problem. */
function formatReport(checks: readonly NamedResult[], firstProblem: NamedResult | undefined): string {
  const lines = checks.map(({ name, status, message, next }) => {
    const text = next === undefined ? message : `${message}\n${next}`;
    return `${STATUS_LABELS[status]}  ${name.padEnd(13)}  ${text.replaceAll('\n', INDENT)}\n`;
  });

  const outcomeText = firstProblem?.status === 'failed' ? 'failed' : 'needs attention';
  const verdict = firstProblem
    ? `The ${firstProblem.name} check ${outcomeText}. ${firstProblem.next ?? ''}`
    : 'No problems found.';
  return `${lines.join('')}\n${verdict}\n`;
}

async function runDoctor(flags: DoctorFlags, { io, version, exit }: DoctorContext): Promise<void> {
  const requestedHub = flags.hub === undefined ? undefined : requirePublicAddress(flags.hub, '--hub');
  const checks = Object.entries(await runChecks(version, requestedHub, io)).map(([name, result]) => ({
    name,
    ...result,
  }));
  const failure = checks.find(({ status }) => status === 'failed');
  const firstProblem = failure ?? checks.find(({ status }) => status === 'warning');

  const results = checks.map(({ name, status, message, next }) => ({ name, status, message, next: next ?? null }));
  const fields = {
    ok: failure === undefined,
    first: firstProblem?.name ?? null,
    next: firstProblem?.next ?? null,
    // A passing "guides" check is left out of `checks`. Nearly every repository has a guide, so it would change the
    // list that programs already rely on.
    checks: results.filter(({ name, status }) => name !== 'guides' || status !== 'ok'),
    guides: results.find(({ name }) => name === 'guides') ?? null,
  };

  printResult(flags, io, 'doctor', fields, formatReport(checks, firstProblem));
  exit.code = failure?.exitCode ?? 0;
}

const HELP = `
Checks, in order: version, permissions, disk space, local hub, key file,
ADRs, guides, project files, Git, imports, connection, address, DNS, TCP, TLS,
HTTP, authentication, protocol, role, history, clock, outbox, AI agents, and
which ctx is first on your PATH. For a hub with single sign-on, also checks the
issuer, clocks, client ID and redirect address. Makes no changes, except to
renew your sign-in.

Exit codes (set by the first failed check):
  0   No check failed, although there may be warnings
  69  Hub unreachable
  73  Permission problem
  74  Disk problem
  77  Token rejected
  78  Invalid connection or key

Examples:
  $ ctx doctor
  $ ctx doctor --json | jq '.checks[] | select(.status != "ok")'`;

export function addTo(program: Command, context: DoctorContext): void {
  const summary = 'Diagnose setup problems';
  addCommand(program, 'doctor', summary, HELP)
    .option('--hub <address>', "Check single sign-on at this hub's public address")
    .option('--json', 'Print the result as JSON')
    .action((flags: DoctorFlags) => runDoctor(flags, context));
}
