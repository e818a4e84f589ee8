/** `ctx doctor`: checks everything from this machine to the hub, and says what to do about the first failure. */
import type { Command } from 'commander';
import { readConnection } from '../../core/client/state/connection-file';
import { findProject } from '../../core/client/project/project-directory';
import { HubError, onHubError } from '../../core/base/errors';
import { userHome } from '../../core/machine/files/platform';
import type { ProgramIo } from '../../core/base/program-io';
import { addCommand, printResult, type JsonFlag, sanitizeLine } from '../common/output';
import { checkAgents } from './agent-checks';
import { type CheckResult, type CheckResults, okResult, skippedResult, unreadableResult } from './check-result';
import { checkConnection, checkHub, checkLocalHub } from './hub-checks';
import {
  checkCommand,
  checkContextFiles,
  checkDisk,
  checkGit,
  checkKeyFile,
  checkOutbox,
  checkUserFolder,
  checkVersion,
} from './local-checks';

const readable = (finding: Promise<CheckResult>): Promise<CheckResult> => finding.catch(onHubError(unreadableResult));

async function findingsOf(version: string, io: ProgramIo): Promise<CheckResults> {
  const paths = findProject(io.cwd, userHome(io.env));
  const connection = paths && (await readConnection(paths, io.env).catch(onHubError((fault) => fault)));
  const machine = {
    version: checkVersion(version),
    permissions: await checkUserFolder(io),
    disk: await checkDisk(io),
    'local hub': await readable(checkLocalHub(connection, io)),
    'key file': await checkKeyFile(io),
  };
  if (paths === undefined) {
    const project = skippedResult(`no .context in ${sanitizeLine(io.cwd)} or above it`, 'Create it: ctx init');
    return { ...machine, project, command: checkCommand(io) };
  }
  const project = {
    project: okResult(sanitizeLine(paths.root)),
    'context files': await readable(checkContextFiles(paths)),
    git: await readable(checkGit(paths)),
  };
  const isConnected = connection !== undefined && !(connection instanceof HubError);
  return {
    ...machine,
    ...project,
    connection: await checkConnection(connection, paths, io),
    ...(isConnected ? await checkHub(connection, paths, io) : {}),
    outbox: await readable(checkOutbox(paths, io)),
    agents: await checkAgents(paths, io),
    command: checkCommand(io),
  };
}

const MARKS = { ok: 'ok  ', warning: 'WARN', failed: 'FAIL', skipped: '-   ' } as const;
const INDENT = `\n${' '.repeat(21)}`;

interface Context {
  readonly io: ProgramIo;
  readonly version: string;
  readonly exit: { code: number };
}

async function doctor(flags: JsonFlag, { io, version, exit }: Context): Promise<void> {
  const checks = Object.entries(await findingsOf(version, io)).map(([name, finding]) => ({ name, ...finding }));
  const failure = checks.find(({ status }) => status === 'failed');
  const first = failure ?? checks.find(({ status }) => status === 'warning');
  const lines = checks.map(({ name, status, message, next }) => {
    const text = next === undefined ? message : `${message}\n${next}`;
    return `${MARKS[status]}  ${name.padEnd(13)}  ${text.replaceAll('\n', INDENT)}\n`;
  });
  const need = first?.status === 'failed' ? 'failed' : 'needs attention';
  const verdict = first ? `First: ${first.name} ${need}. Next: ${first.next ?? ''}` : 'No problems found.';
  const members = {
    ok: failure === undefined,
    first: first?.name ?? null,
    next: first?.next ?? null,
    checks: checks.map(({ name, status, message, next }) => ({ name, status, message, next: next ?? null })),
  };
  printResult(flags, io, 'doctor', members, `${lines.join('')}\n${verdict}\n`);
  exit.code = failure?.exit ?? 0;
}

const HELP = `
Checks, in this order: version, permissions, disk, local hub, key file, project and its files, git, connection,
address, DNS, TCP, TLS, HTTP, authentication, protocol, role, history, clock, outbox, AI agents that are set up, and
which ctx comes first on PATH. It changes nothing.

Exit codes: 0 nothing failed (there may be warnings); otherwise that of the first failure, such as 69 hub unreachable,
            77 token refused, 78 connection or key unusable, 73 permissions, 74 disk

Examples:
  $ ctx doctor
  $ ctx doctor --json | jq '.checks[] | select(.status != "ok")'`;

export function addTo(program: Command, context: Context): void {
  const about = 'check everything from this project to the hub, and say what to do about problems';
  addCommand(program, 'doctor', about, HELP)
    .option('--json', 'print one line of JSON')
    .action((flags: JsonFlag) => doctor(flags, context));
}
