/** Builds a pipeline from a repository's `.gitlab-ci.yml` and our real template, and runs its jobs as GitLab would. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { parse, parseAllDocuments } from 'yaml';
import { git } from '../git';
import { CTX, tempDir } from '../processes';
import { gitLabClaims } from '../sign-in/claims';
import { type FakeHost, type FakePull, type FakeRepository, OWNER_ID } from './fake-host';
import { JobMachine, type JobResult } from './job-machine';

type Values = Readonly<Record<string, string>>;

interface Job {
  readonly extends?: string;
  readonly stage?: string;
  readonly rules?: readonly { readonly if: string }[];
  readonly allow_failure?: boolean;
  readonly variables?: Values;
  readonly id_tokens?: Readonly<Record<string, { readonly aud: string }>>;
  readonly before_script?: readonly string[];
  readonly script?: readonly string[];
}

interface Include {
  readonly local?: string;
  readonly file?: string;
  readonly inputs?: Values;
}

export interface GitLabRun {
  readonly source: 'push' | 'schedule' | 'merge_request_event';
  readonly branch: string;
  readonly pull?: Pick<FakePull, 'number' | 'base'> & { readonly isFork?: boolean };
  readonly secrets?: Values;
  /** Replaces predefined variables. */
  readonly variables?: Values;
}

const CTX_REPOSITORY = 'acme/ctx-hub';
const FORK_ID = 999;

/** Adds a private copy of ctx Hub at the tag `v1`. It links to the existing build, so that jobs don't build it again. */
export function addCtxRepository(host: FakeHost): void {
  const clone = { dir: tempDir(), env: process.env };
  fs.symlinkSync(path.dirname(CTX), path.join(clone.dir, 'dist'));
  git(clone, 'init', '-q');
  git(clone, 'add', '-A');
  git(clone, 'commit', '-qm', 'Release');
  git(clone, 'push', '-q', host.createRepository(CTX_REPOSITORY).dir, 'HEAD:refs/tags/v1');
}

function loadTemplate({ file = '', inputs = {} }: Include): Record<string, Job> {
  const [header, body] = parseAllDocuments(fs.readFileSync(`.${file}`, 'utf8')).map(
    (document) => document.toJS() as unknown,
  );
  const declared = (header as { spec: { inputs: Record<string, { default?: string }> } }).spec.inputs;
  for (const name of Object.keys(inputs)) assert.ok(name in declared, `the template has no input named ${name}`);
  const text = JSON.stringify(body).replaceAll(/\$\[\[ inputs\.([\w-]+) \]\]/g, (_whole, name: string) => {
    return inputs[name] ?? declared[name]?.default ?? assert.fail(`the input ${name} is required`);
  });
  return JSON.parse(text) as Record<string, Job>;
}

function loadJobs(read: (file: string) => string, file: string): Record<string, Job> {
  const { include = [], ...own } = parse(read(file)) as { include?: Include[] };
  const jobs: Record<string, Job> = {};
  for (const item of include)
    Object.assign(jobs, item.local ? loadJobs(read, item.local.slice(1)) : loadTemplate(item));
  for (const [name, job] of Object.entries<Job>(own)) jobs[name] = { ...jobs[name], ...job };
  return jobs;
}

/** Evaluates the conditions that our files use: variables, strings, comparisons, patterns and `&&`. */
function isTrue(condition: string, variables: Values): boolean {
  const read = (term: string): string => (term.startsWith('$') ? (variables[term.slice(1)] ?? '') : term.slice(1, -1));
  return condition.split(' && ').every((part) => {
    const [left = '', operator, right = ''] = part.split(' ');
    if (operator === '=~') return new RegExp(read(right)).test(read(left));
    return operator === undefined ? read(left) !== '' : (read(left) === read(right)) === (operator === '==');
  });
}

function getPipelineVariables({ source, branch, pull }: GitLabRun): Values {
  const common = { CI_PIPELINE_SOURCE: source, CI_DEFAULT_BRANCH: 'main' };
  if (source !== 'merge_request_event' || pull === undefined) return { ...common, CI_COMMIT_BRANCH: branch };
  return { ...common, CI_MERGE_REQUEST_IID: String(pull.number), CI_MERGE_REQUEST_TARGET_BRANCH_NAME: pull.base };
}

/** Returns the jobs in the pipeline for an event. The result is empty if GitLab creates no pipeline. */
export function planGitLabPipeline(read: (file: string) => string, options: GitLabRun): Map<string, Job> {
  const all = loadJobs(read, '.gitlab-ci.yml');
  const variables = getPipelineVariables(options);
  const jobs = Object.entries(all)
    .filter(([name]) => !name.startsWith('.'))
    .map(([name, job]): [string, Job] => [name, { ...all[job.extends ?? ''], ...job }])
    // A job without rules runs in every pipeline except merge request pipelines.
    .filter(
      ([, { rules }]) => rules?.some((rule) => isTrue(rule.if, variables)) ?? options.source !== 'merge_request_event',
    );
  return new Map(jobs.every(([, { stage }]) => stage === '.pre' || stage === '.post') ? [] : jobs);
}

/** Creates the ID tokens that a job asks for, and the variables that say which project a merge request is from. */
async function getIdentityVariables(
  host: FakeHost,
  repository: FakeRepository,
  job: Job,
  options: GitLabRun,
): Promise<Values> {
  if (host.issuer === undefined) return {};
  const { source, branch, pull } = options;
  const projectId = String(repository.id);
  const sourceId = String(pull?.isFork === true ? FORK_ID : repository.id);
  const claims = {
    ...gitLabClaims('', host.issuer.url, branch),
    sub: `project_path:${repository.name}:ref_type:branch:ref:${branch}`,
    namespace_id: String(OWNER_ID),
    project_id: sourceId,
    job_project_id: projectId,
    project_path: repository.name,
    project_visibility: repository.isPublic ? 'public' : 'private',
    pipeline_source: source,
    ref_protected: String(branch === 'main' && repository.isProtected),
    ci_config_ref_uri: `${new URL(host.issuer.url).host}/${repository.name}//.gitlab-ci.yml@refs/heads/${branch}`,
  };
  const variables: Record<string, string> =
    source === 'merge_request_event'
      ? { CI_MERGE_REQUEST_PROJECT_ID: projectId, CI_MERGE_REQUEST_SOURCE_PROJECT_ID: sourceId }
      : {};
  const expand = (_whole: string, name: string): string => options.secrets?.[name] ?? job.variables?.[name] ?? '';
  for (const [name, { aud }] of Object.entries(job.id_tokens ?? {}))
    variables[name] = await host.createIdToken({ ...claims, aud: aud.replaceAll(/\$(\w+)/g, expand) });
  return variables;
}

export async function runGitLabJob(
  host: FakeHost,
  repository: FakeRepository,
  name: string,
  options: GitLabRun,
): Promise<JobResult> {
  const machine = new JobMachine(host, repository);
  machine.checkOut(options.branch);
  const job = planGitLabPipeline((file) => fs.readFileSync(path.join(machine.workspace, file), 'utf8'), options).get(
    name,
  );
  assert.ok(job, `the pipeline has the job ${name}`);
  const repositories = [repository.name, CTX_REPOSITORY];
  const variables = Object.entries(job.variables ?? {}).map(([key, value]): [string, string] => [
    key,
    value.replace('$CI_SERVER_URL', host.serverUrl),
  ]);
  const code = await machine.runScript([...(job.before_script ?? []), ...(job.script ?? [])].join('\n'), {
    ...getPipelineVariables(options),
    ...Object.fromEntries(variables),
    ...options.secrets,
    ...options.variables,
    ...(await getIdentityVariables(host, repository, job, options)),
    GITLAB_CI: 'true',
    CI_SERVER_URL: host.serverUrl,
    CI_API_V4_URL: `${host.apiUrl}/api/v4`,
    CI_PROJECT_ID: encodeURIComponent(repository.name),
    CI_PROJECT_URL: `${host.serverUrl}/${repository.name}`,
    CI_JOB_TOKEN: host.createToken({ user: 'job', repositories, canPush: false, canPost: false, isJobToken: true }),
  });
  return machine.finish(code, options.secrets ?? {});
}
