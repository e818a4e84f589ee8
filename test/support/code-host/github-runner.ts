/** Runs a job from a repository's workflow file, including our real action, as GitHub Actions would. */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { CTX } from '../processes';
import { gitHubClaims } from '../sign-in/claims';
import { type FakeHost, type FakePull, type FakeRepository, OWNER_ID } from './fake-host';
import { toGitHubPull } from './github-api';
import { JobMachine, type JobResult } from './job-machine';
import {
  ACTION_MAIN,
  evaluateExpression,
  expandValues,
  getInputVariables,
  type Values,
  type Workflow,
} from './workflow';

export interface GitHubRun {
  readonly job: string;
  readonly event: string;
  readonly pull?: FakePull;
  readonly branch?: string;
  /** What the checkout step fetches, if not the event's commit. */
  readonly revision?: string;
  readonly secrets?: Values;
  /** Inputs to add to the action's step. */
  readonly inputs?: Values;
  readonly workflow?: string;
}

/**
 * Lets a job request ID tokens.
 * @returns the variables that tell it how
 */
function grantIdTokens(host: FakeHost, repository: FakeRepository, ref: string, options: GitHubRun): Values {
  const workflow = `${repository.name}/.github/workflows/${options.workflow ?? 'ctx.yml'}@${ref}`;
  const requestToken = randomUUID();
  host.idTokenGrants.set(requestToken, {
    ...gitHubClaims('', ref, repository.name),
    event_name: options.event,
    ref_protected: String(ref === 'refs/heads/main' && repository.isProtected),
    repository_id: String(repository.id),
    repository_owner_id: String(OWNER_ID),
    repository_visibility: repository.isPublic ? 'public' : 'private',
    workflow_ref: workflow,
    job_workflow_ref: workflow,
  });
  return {
    ACTIONS_ID_TOKEN_REQUEST_URL: `${host.apiUrl}/id-token?api-version=2.0`,
    ACTIONS_ID_TOKEN_REQUEST_TOKEN: requestToken,
  };
}

export async function runGitHubJob(
  host: FakeHost,
  repository: FakeRepository,
  options: GitHubRun,
): Promise<JobResult & { readonly summary: string }> {
  const { event, pull, branch = 'main' } = options;
  const machine = new JobMachine(host, repository);
  const ref = pull === undefined ? `refs/heads/${branch}` : `refs/pull/${pull.number}/merge`;
  if (pull !== undefined) repository.git('update-ref', ref, repository.createMergeCommit(pull));
  machine.checkOut(options.revision ?? ref);
  const file = path.join(machine.workspace, '.github/workflows', options.workflow ?? 'ctx.yml');
  const workflow = parse(fs.readFileSync(file, 'utf8')) as Workflow;
  const job = workflow.jobs[options.job];
  assert.ok(
    job && event in workflow.on && evaluateExpression(job.if, { 'github.event_name': event }),
    'the event starts the job',
  );

  // A pull request from a fork gets a read-only token, no secrets and no ID token.
  const isFork = pull?.isFork === true;
  const secrets = isFork ? {} : (options.secrets ?? {});
  const token = host.createToken({
    user: 'github-actions[bot]',
    repositories: [repository.name],
    canPush: !isFork && job.permissions['contents'] === 'write',
    canPost: !isFork && job.permissions['pull-requests'] === 'write',
    isJobToken: true,
  });
  const env = {
    ...(!isFork && job.permissions['id-token'] === 'write' ? grantIdTokens(host, repository, ref, options) : {}),
    GITHUB_ACTIONS: 'true',
    GITHUB_SERVER_URL: host.serverUrl,
    GITHUB_API_URL: host.apiUrl,
    GITHUB_GRAPHQL_URL: `${host.apiUrl}/graphql`,
    GITHUB_REPOSITORY: repository.name,
    GITHUB_REF: ref,
    GITHUB_EVENT_PATH: path.join(machine.dir, 'event.json'),
    GITHUB_STEP_SUMMARY: path.join(machine.dir, 'summary.md'),
  };
  const payload = { repository: { default_branch: 'main' }, pull_request: pull && toGitHubPull(repository, pull) };
  fs.writeFileSync(env.GITHUB_EVENT_PATH, JSON.stringify(event === 'schedule' ? { schedule: '0 5 * * 1' } : payload));
  fs.writeFileSync(env.GITHUB_STEP_SUMMARY, '');
  const [checkout, action, ...others] = job.steps;
  assert.deepEqual([checkout?.uses?.split('@')[0], others], ['actions/checkout', []]);
  const context = { 'github.token': token, ...expandValues(secrets, 'secrets.', {}) };
  const inputs = getInputVariables({ ...action?.with, ...options.inputs }, context);
  // The build is already there, so every job shares one installation.
  const code = await machine.run([process.execPath, path.resolve(CTX, '../..', ACTION_MAIN)], { ...env, ...inputs });
  host.tokens.delete(token);
  return { ...machine.finish(code, { ...secrets, token }), summary: fs.readFileSync(env.GITHUB_STEP_SUMMARY, 'utf8') };
}
