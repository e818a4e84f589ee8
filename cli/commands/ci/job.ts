/** What all CI jobs share: the host, the checkout, a log without tokens, and a hub login that ends with the job. */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { joinWithToken } from '../../../core/client/setup/join';
import { findHubFolder } from '../../../core/client/state/hub-folder';
import { sendSignInRequest, SIGN_IN_RETRY_MS } from '../../../core/client/transport/sign-in-request';
import { getProjectSuffix } from '../../../core/integrations/ci/project-slug';
import { printError } from '../../../core/machine/command-line/program';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { PROJECT_FILE, readSavedBranchSetting } from '../../../core/machine/git/project-settings';
import { findRepositoryRoot } from '../../../core/machine/git/repository';
import { mintToken } from '../../../core/machine/mint-token';
import { type AccessString, parseAccessString } from '../../../core/model/protocol/invitation';
import {
  AUDIENCE_PREFIX,
  formatPublicAddress,
  requirePublicAddress,
  type PublicAddress,
} from '../../../core/model/protocol/public-address';
import {
  type JobPurpose,
  JOB_SIGN_IN_PATH,
  JOB_TOKEN_KINDS,
  jobSignedInSchema,
  type JobSignInRequest,
} from '../../../core/model/protocol/sign-in';
import { Checkout } from '../../ci/checkout';
import { readCiVariable } from '../../ci/ci-variables';
import type { CodeHost } from '../../ci/code-host';
import { detectCodeHost } from '../../ci/detect-host';
import { defuseLogCommands } from '../../common/log-commands';
import { sanitizeLine } from '../../common/output';
import { type CommandContext, requireCurrentProject } from '../common/command-context';

/** Matches the names of the variables whose values are masked in the log, such as `GITHUB_TOKEN` and `CTX_JOIN`. */
const SECRET_VARIABLE_PATTERN =
  /^(?:(?:GITHUB|GITEA|FORGEJO|GITLAB|CI_JOB|CTX_COMMENT|CTX_UPDATE|CTX_SOURCE|CTX_ID|ACTIONS_ID_TOKEN_REQUEST)_TOKEN|CTX_JOIN|CTX_SHARE(?:_\w+)?)$/;
/** A shorter value can't be a token, and masking it would garble the log. */
const MIN_SECRET_LENGTH = 8;

export interface CiJob extends CommandContext {
  readonly host: CodeHost;
  readonly checkout: Checkout;
  readonly paths: ProjectPaths;
  /** The project's folder relative to the repository root, or '' for the root. */
  readonly folder: string;
  /** Distinguishes this project's branch and comments from those of other projects in the repository. */
  readonly projectSuffix: string;
  /** Prints text without defusing log commands. Use it only for output that is already escaped. */
  readonly printEscaped: (text: string) => void;
  readonly warn: (message: string) => void;
}

/** Runs a job, and reports its errors. Everything that the job stores about a hub is deleted afterward. */
export async function runCiJob(
  context: CommandContext,
  gitLabTokenVariable: string,
  runJob: (job: CiJob) => Promise<void>,
  project?: ProjectPaths,
): Promise<void> {
  const host = detectCodeHost(context.io, gitLabTokenVariable);
  const paths = project ?? requireCurrentProject(context);
  const repositoryRoot = findRepositoryRoot(paths.root);
  if (repositoryRoot === undefined) throw new HubError('config', 'This job requires a Git checkout of the repository.');
  const folder = toRelativePath(repositoryRoot, paths.root);

  const secrets = Object.keys(context.io.env)
    .filter((name) => SECRET_VARIABLE_PATTERN.test(name))
    .map((name) => readCiVariable(context.io.env, name))
    .filter((value) => value !== undefined)
    .filter(({ length }) => length >= MIN_SECRET_LENGTH);
  const maskSecrets = (text: string): string =>
    secrets.reduce((maskedText, secret) => maskedText.replaceAll(secret, '***'), text);
  const sanitizeForLog = (text: string): string => maskSecrets(text).split('\n').map(defuseLogCommands).join('\n');

  const hadHubDir = fs.existsSync(paths.hubDir);
  const home = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-job-'));
  const io: ProgramIo = {
    ...context.io,
    env: { ...context.io.env, CTX_HOME: home },
    cwd: paths.root,
    stdout: (text) => context.io.stdout(sanitizeForLog(text)),
    stderr: (text) => context.io.stderr(sanitizeForLog(text)),
  };
  const warn = (message: string): void =>
    context.io.stderr(`${host.formatWarning(sanitizeForLog(sanitizeLine(message)))}\n`);

  try {
    await runJob({
      ...context,
      io,
      host,
      checkout: new Checkout(repositoryRoot, host, io),
      paths,
      folder,
      projectSuffix: getProjectSuffix(folder, sha256Hex),
      printEscaped: (text) => context.io.stdout(maskSecrets(text)),
      warn,
    });
  } catch (error) {
    context.exit.code = printError(error, io);
  } finally {
    const hubDir = hadHubDir ? findHubFolder(paths, io.env)?.dir : paths.hubDir;
    for (const dir of [home, hubDir]) if (dir !== undefined) fs.rmSync(dir, { recursive: true, force: true });
  }
}

/**
 * Exchanges a CI job's ID token for a hub token that lasts 15 minutes.
 * @returns the token, in the same form as one that an operator created
 * @throws HubError
 */
async function exchangeJobToken(
  hub: PublicAddress,
  request: Omit<JobSignInRequest, 'token'>,
  signal?: AbortSignal,
): Promise<AccessString> {
  const token = mintToken(JOB_TOKEN_KINDS[request.purpose]);
  const { address } = await sendSignInRequest(hub, {
    path: JOB_SIGN_IN_PATH,
    body: { ...request, token: { id: token.id, token_digest: token.digest } },
    responseSchema: jobSignedInSchema,
    retryMs: SIGN_IN_RETRY_MS,
    signal,
  });
  // Put the node that responded first, because it already knows the token. The others may take a moment.
  const addresses = [...new Set([address, ...hub.addresses])];
  return { addresses, trust: hub.trust, token: token.text() };
}

async function signInWithIdToken({ host, folder, io }: CiJob, addressText: string, purpose: JobPurpose) {
  const publicAddress = requirePublicAddress(addressText, "The job's hub address");
  if (host.getIdToken === undefined) {
    const advice = "Remove the job's hub address, and give it a hub token instead.";
    throw new HubError('config', `Jobs on ${host.name} can't sign in with an ID token.`, { advice });
  }
  // The audience never comes from the hub, so a hub can't get a token that works at another hub.
  const id_token = await host.getIdToken(`${AUDIENCE_PREFIX}${formatPublicAddress(publicAddress)}`);
  const default_branch = await host.getDefaultBranch();
  return exchangeJobToken(publicAddress, { id_token, purpose, folder, default_branch }, io.signal);
}

function parseHubToken(text: string, purpose: JobPurpose): AccessString {
  const accessString = parseAccessString(text);
  if (accessString !== undefined) return accessString;
  const inviteArgs = purpose === 'read' ? '<name> --agent' : '--repository <project>';
  throw new HubError('config', "The job's hub token isn't a CI token.", {
    advice: `Create one with: ctx hub invite ${inviteArgs}`,
  });
}

/**
 * Signs in to the hub for the rest of the job, with the host's ID token if the job has the hub's address.
 * @param tokenVariable the variable that otherwise contains a hub token
 * @returns false if the job has neither
 */
export async function joinHubForJob(job: CiJob, purpose: JobPurpose, tokenVariable = 'CTX_JOIN'): Promise<boolean> {
  const [address, token] = ['CTX_HUB', tokenVariable].map((name) => readCiVariable(job.io.env, name));
  if (address !== undefined && token !== undefined)
    job.warn('The job signs in with its ID token, so its hub token is unused. Delete that secret.');
  if (address !== undefined) await joinWithToken(await signInWithIdToken(job, address, purpose), job.io);
  else if (token !== undefined) await joinWithToken(parseHubToken(token, purpose), job.io);
  return address !== undefined || token !== undefined;
}

export function createMissingSecretError({ host }: CiJob, variable: string, secretDescription: string): HubError {
  return new HubError('config', `This job needs ${secretDescription}.`, { advice: host.formatSecretAdvice(variable) });
}

/**
 * Throws if the project names another branch than the code host's default. The hosts tie schedules and protected
 * secrets to their own default branch, so a job can't share from another one.
 */
export async function requireSharingBranch(root: string, hostBranch: string): Promise<void> {
  const branch = (await readSavedBranchSetting(root)) ?? hostBranch;
  if (branch === hostBranch) return;
  const problem = `CI shares only from the code host's default branch, ${hostBranch}, but ${PROJECT_FILE} names ${branch}.`;
  throw new HubError('config', sanitizeLine(problem), {
    advice:
      'Make that branch the default on the code host, then run "git remote set-head origin --auto" in your clone.',
  });
}

/**
 * Stops a job that would otherwise treat an unmerged branch as reviewed.
 * @returns the default branch
 */
export async function requireDefaultBranch({ host }: CiJob): Promise<string> {
  const branch = await host.getDefaultBranch();
  if (host.branch === branch) return branch;
  throw new HubError('config', `This job runs only on the default branch, ${sanitizeLine(branch)}.`);
}
