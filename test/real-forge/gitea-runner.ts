/**
 * A runner for Gitea Actions. Gitea itself reads the workflows, starts the jobs, and issues their tokens and secrets.
 * Its own runner isn't packaged, so this one hands each job to act, which that runner is built on.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parse } from 'yaml';
import type { JobResult } from '../support/code-host/job-machine';
import {
  ACTION_MAIN,
  evaluateExpression,
  expandValues,
  getInputVariables,
  type Values,
  type Workflow,
} from '../support/code-host/workflow';
import { tempDir, until } from '../support/processes';
import { succeeded } from '../support/projects';
import type { GiteaServer } from './gitea-server';
import { CONDA_BIN, createCleanEnv, runProgram } from './programs';

interface Task {
  readonly id: string;
  /** The workflow with only this job, in Base64. */
  readonly workflowPayload: string;
  readonly secrets: Values;
  readonly context: Record<
    'repository' | 'job' | 'event_name' | 'ref' | 'sha' | 'token' | 'server_url' | 'api_url',
    string
  > & {
    readonly event: object;
  };
}

interface FinishedJob extends JobResult {
  readonly repository: string;
  readonly job: string;
  readonly event: string;
  readonly ranInAct: boolean;
}

export interface RunnerOptions {
  /** A checkout of the action, for jobs that don't run in act. */
  readonly actionPath: string;
  /** Whether a repository's jobs run in act. The other jobs run the action's script directly, which is faster. */
  readonly usesAct: (repository: string) => boolean;
}

export const RUNNER_LABEL = 'intranet';
const PARALLEL_JOBS = 3;
const POLL_MS = 200;
const JOB_WAIT_MS = 600_000;

export class GiteaRunner {
  /** Every job that ran. Skipped jobs aren't included. */
  readonly history: FinishedJob[] = [];
  private readonly taken = new Set<FinishedJob>();
  private readonly running = new Set<Promise<void>>();
  private headers: Values = {};
  private polling: Promise<void> | undefined;
  private isStopped = false;
  private error: unknown;

  constructor(
    private readonly gitea: GiteaServer,
    private readonly options: RunnerOptions,
  ) {}

  async start(): Promise<this> {
    const route = 'POST /orgs/acme/actions/runners/registration-token';
    const { token } = await this.gitea.api<{ token: string }>('operator', route);
    const fields = { name: 'test', token, labels: [RUNNER_LABEL, 'ubuntu-latest'] };
    const { runner } = await this.call<{ runner: { uuid: string; token: string } }>('Register', fields);
    this.headers = { 'x-runner-uuid': runner.uuid, 'x-runner-token': runner.token };
    this.polling = this.poll().catch((error: unknown) => {
      this.error ??= error;
    });
    return this;
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.polling;
    await Promise.all(this.running);
  }

  /** Waits for the next matching job that no earlier call has returned. */
  async waitForJob(repository: string, job: string, event?: string): Promise<FinishedJob> {
    const find = (): FinishedJob | undefined => {
      assert.ifError(this.error);
      return this.history
        .filter((finished) => !this.taken.has(finished) && finished.event === (event ?? finished.event))
        .find((finished) => finished.repository === repository && finished.job === job);
    };
    const finished = await until(`the ${job} job in ${repository}`, find, JOB_WAIT_MS);
    this.taken.add(finished);
    return finished;
  }

  private async call<T>(method: string, body: object): Promise<T> {
    const response = await fetch(`${this.gitea.url}/api/actions/runner.v1.RunnerService/${method}`, {
      method: 'POST',
      headers: { ...this.headers, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    const text = await response.text();
    assert.ok(response.ok, `${method}: ${text}`);
    return JSON.parse(text) as T;
  }

  private async poll(): Promise<void> {
    while (!this.isStopped) {
      if (this.running.size >= PARALLEL_JOBS) await Promise.race(this.running);
      const { task } = await this.call<{ task?: Task }>('FetchTask', {});
      if (task === undefined) await delay(POLL_MS);
      else {
        const work: Promise<void> = this.runTask(task)
          .catch((error: unknown) => {
            this.error ??= error;
          })
          .finally(() => this.running.delete(work));
        this.running.add(work);
      }
    }
  }

  private async runTask(task: Task): Promise<void> {
    const { job, event_name: event } = task.context;
    const report = (result: string): Promise<unknown> =>
      this.call('UpdateTask', { state: { id: task.id, result, stoppedAt: new Date().toISOString() } });
    const workflow = Buffer.from(task.workflowPayload, 'base64').toString();
    const definition = (parse(workflow) as Workflow).jobs[job] ?? assert.fail(workflow);
    if (evaluateExpression(definition.if, { 'github.event_name': event }) === '') {
      await report('RESULT_SKIPPED');
      return;
    }
    const repository = path.basename(task.context.repository);
    const ranInAct = this.options.usesAct(repository);
    const home = tempDir('ctx-runner');
    const workspace = await checkOut(task, home);
    const result = ranInAct
      ? await runInAct(task, workflow, workspace)
      : await runDirectly(task, definition.steps.at(-1)?.with ?? {}, workspace, this.options.actionPath);
    fs.rmSync(home, { recursive: true });
    for (const secret of Object.values(task.secrets)) assert.ok(!result.log.includes(secret), 'a secret was logged');
    await report(result.code === 0 ? 'RESULT_SUCCESS' : 'RESULT_FAILURE');
    this.history.push({ ...result, repository, job, event, ranInAct });
  }
}

/** Makes a shallow clone of the event's commit, as actions/checkout does. act copies it instead of running that action. */
async function checkOut({ context }: Task, home: string): Promise<string> {
  const workspace = path.join(home, path.basename(context.repository));
  fs.mkdirSync(workspace);
  fs.writeFileSync(path.join(home, 'event.json'), JSON.stringify(context.event));
  const script = `git init -q --template= && git remote add origin "$1" &&
    git -c maintenance.auto=false -c "http.extraheader=Authorization: Bearer $2" fetch -q --depth=1 origin "$3:refs/remotes/origin/event" &&
    git checkout -q FETCH_HEAD`;
  const args = [new URL(context.repository, context.server_url).href, context.token, context.sha];
  succeeded(await runProgram(['sh', '-c', script, 'sh', ...args], { cwd: workspace, env: createCleanEnv(home) }));
  return workspace;
}

const getJobVariables = ({ context }: Task): Values => ({
  GITEA_ACTIONS: 'true',
  GITHUB_SERVER_URL: context.server_url,
  GITHUB_API_URL: context.api_url,
  GITHUB_REPOSITORY: context.repository,
  GITHUB_REF: context.ref,
});

async function runInAct(task: Task, workflow: string, workspace: string): Promise<JobResult> {
  const { event_name: event, sha } = task.context;
  const server = new URL(task.context.server_url).origin;
  const home = path.dirname(workspace);
  // Only Gitea's fork of act accepts a URL in `uses`. Without the URL, act loads the action from the same server.
  fs.writeFileSync(path.join(home, 'workflow.yml'), workflow.replaceAll(`uses: ${server}/`, 'uses: '));
  const variables = { ...getJobVariables(task), GITHUB_SERVER_URL: server, GITHUB_GRAPHQL_URL: ' ', SHA_REF: sha };
  const args = [
    ...[event, '--workflows', '../workflow.yml', '--eventpath', '../event.json'],
    ...['--github-instance', new URL(server).host],
    ...[RUNNER_LABEL, 'ubuntu-latest'].flatMap((label) => ['--platform', `${label}=-self-hosted`]),
    // Use no Docker socket, and start no servers.
    ...['--container-daemon-socket', '-', '--no-cache-server'],
    ...['--artifact-server-addr', '127.0.0.1', '--cache-server-addr', '127.0.0.1'],
    ...Object.entries(variables).flatMap(([name, value]) => ['--env', `${name}=${value}`]),
    ...Object.entries(task.secrets).flatMap(([name, value]) => ['--secret', `${name}=${value}`]),
  ];
  const env = { ...createCleanEnv(home), ACT_DISABLE_VERSION_CHECK: '1', DOCKER_HOST: `unix://${home}/none.sock` };
  const { code, stdout, stderr } = await runProgram([path.join(CONDA_BIN, 'act'), ...args], { cwd: workspace, env });
  return { code, log: stdout + stderr };
}

async function runDirectly(task: Task, inputs: Values, workspace: string, actionPath: string): Promise<JobResult> {
  const home = path.dirname(workspace);
  const context = { 'github.token': task.context.token, ...expandValues(task.secrets, 'secrets.', {}) };
  const env = {
    ...createCleanEnv(home),
    ...getJobVariables(task),
    GITHUB_ACTIONS: 'true',
    ...getInputVariables(inputs, context),
    GITHUB_EVENT_PATH: path.join(home, 'event.json'),
  };
  const command = [process.execPath, path.join(actionPath, ACTION_MAIN)];
  const { code, stdout, stderr } = await runProgram(command, { cwd: workspace, env });
  return { code, log: stdout + stderr };
}
