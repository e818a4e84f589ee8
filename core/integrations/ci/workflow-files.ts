/** Generates the CI configuration that `ctx ci setup` writes. */

import { isMap, isNode, isScalar, isSeq, parseAllDocuments, stringify, visit } from 'yaml';
import { HubError } from '../../base/errors';
import { parseYaml, reportDuplicateKeys } from '../../base/parse-yaml';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { keepInputs, readCheckoutAction, readInclude, readStepInputs } from './kept-inputs';

/** The repository and version that a job installs ctx from. */
export interface CtxOrigin {
  /** The repository's path on its host, such as `acme/ctx-hub`. */
  readonly path: string;
  readonly ref: string;
  /** The server's URL, such as `https://github.com`. Undefined if it's the project's own host. */
  readonly server: string | undefined;
}

export interface WorkflowOptions {
  readonly origin: CtxOrigin;
  /** The project's folder relative to the repository root, or '' for the root. */
  readonly folder: string;
  /** `ctx`, plus a suffix for a project in a subfolder. */
  readonly name: string;
  /** Undefined if it is unknown. */
  readonly defaultBranch: string | undefined;
  /** Whether the project shares its entries, which requires a hub. */
  readonly sharesEntries: boolean;
  /** The name of the secret with the project's repository token. */
  readonly shareSecretName: string;
  /** The hub's public address, if the jobs sign in with ID tokens instead of secrets. */
  readonly hubAddress?: string | undefined;
  readonly autoMerge: boolean;
  /** The inputs that the user's options replace. The others keep the values that they have in the current file. */
  readonly replacedInputs?: readonly string[];
  /** The minute of the weekly update. It varies, so that an organization's jobs don't all start together. */
  readonly scheduleMinute: number;
  /** The labels that a runner must have. If undefined, the jobs keep the runners that they have in the current file. */
  readonly runnerLabels: readonly string[] | undefined;
}

const GITHUB_URL = 'https://github.com';

/** Matches `acme/ctx-hub@v1`, and captures the server, the path and the ref. The server and the ref are optional. */
const CTX_ORIGIN = /^(?:(https?:\/\/[\w.-]+(?::\d+)?)\/)?(\w[\w.-]*(?:\/\w[\w.-]*)+)\/?(?:@(\w[\w./-]*))?$/;

export function parseCtxOrigin(text: string, defaultRef: string): CtxOrigin {
  const [, server, path, ref = defaultRef] = CTX_ORIGIN.exec(text.trim()) ?? [];
  if (path !== undefined) return { path: path.replace(/\.git$/, ''), ref, server };
  const advice = 'Use <owner>/<name>@<version>, or https://<host>/<owner>/<name>@<version>.';
  throw new HubError('usage', `"${toSingleLine(text)}" is not a repository.`, { advice });
}

/** Formats a YAML string. The hosts expand `$` inside strings, so text that contains one is rejected. */
function toYamlString(text: string): string {
  if (!/[$\p{Cc}]/u.test(text)) return `'${text.replaceAll("'", "''")}'`;
  throw new HubError('usage', `The name "${toSingleLine(text)}" can't be used in a CI configuration.`);
}

const joinLines = (lines: readonly string[]): string => `${lines.join('\n')}\n`;

function requireGitHubOrOwnHost({ server, path, ref }: CtxOrigin): void {
  if (server === undefined || server === GITHUB_URL) return;
  const advice = `For a copy on your own host, use --from ${path}@${ref}.`;
  throw new HubError('usage', `Only Gitea can load the jobs from ${server}.`, { advice });
}

const toFlowYaml = (value: unknown): string =>
  stringify(value, { collectionStyle: 'flow', flowCollectionPadding: false, lineWidth: 0 }).trim();

/** Returns a setting of the current file as one line of YAML, or undefined if the file doesn't have it. */
function readSetting(currentText: string, keys: readonly (string | number)[]): string | undefined {
  const document = parseYaml(currentText);
  const node = document.errors.length === 0 ? document.getIn(keys, true) : undefined;
  return isNode(node) ? toFlowYaml(node.toJS(document)) : undefined;
}

/** Returns the first `hub` input in the current file. It may be a variable, such as `${{ vars.CTX_HUB }}`. */
function readHubInput(currentText: string): string | undefined {
  const inputs: unknown[] = [];
  visit(parseYaml(currentText), {
    Pair(_index, { key, value }) {
      if (isScalar(key) && (key.value === 'with' || key.value === 'inputs') && isMap(value))
        inputs.push(value.get('hub'));
    },
  });
  return inputs.find((input): input is string => typeof input === 'string' && input !== '');
}

/**
 * Quotes the hub's address for YAML. An address never contains `$`, so one that does is a variable from the current
 * file.
 */
const formatHubAddress = (address: string): string =>
  address.includes('$') ? JSON.stringify(address) : toYamlString(address);

function formatPushEvent(defaultBranch: string | undefined): string {
  if (defaultBranch !== undefined) return `  push: { branches: [${toYamlString(defaultBranch)}] }`;
  throw new HubError('config', "Can't tell which branch is the default, and the workflow shares from that branch.", {
    advice: 'Run "git remote set-head origin --auto", or "git config init.defaultBranch <branch>".',
  });
}

/** Returns which optional features an existing workflow or GitLab include file has turned on. */
export function readEnabledFeatures(
  currentText: string,
): Pick<WorkflowOptions, 'sharesEntries' | 'autoMerge' | 'hubAddress'> {
  return {
    hubAddress: readHubInput(currentText),
    sharesEntries:
      readSetting(currentText, ['jobs', 'share']) !== undefined ||
      readSetting(currentText, ['include', 0, 'inputs', 'share']) === 'true',
    autoMerge: currentText.split('\n').some((line) => /^[^#]*\bauto-merge: *['"]?true\b/.test(line)),
  };
}

interface ActionsJob {
  readonly name: 'check' | 'share' | 'update';
  readonly events: readonly string[];
  readonly permissions: string;
  readonly inputs: readonly string[];
}

const formatSecretReference = (key: string): string => `\${{ secrets.${key} }}`;

function formatHubInput({ hubAddress }: WorkflowOptions, secretName: string): string {
  if (hubAddress === undefined) return `hub-token: ${formatSecretReference(secretName)}`;
  return `hub: ${formatHubAddress(hubAddress)}`;
}

function listActionsJobs(checkEvents: readonly string[], options: WorkflowOptions): ActionsJob[] {
  const readTokenInput = formatHubInput(options, 'CTX_JOIN');
  const jobs: ActionsJob[] = [
    {
      name: 'check',
      events: checkEvents,
      permissions: 'contents: read, pull-requests: write',
      inputs: [readTokenInput],
    },
  ];

  if (options.sharesEntries) {
    // The scheduled run also shares, because a merge by the workflow's own token doesn't trigger a push event.
    const events = ['push', 'schedule', 'workflow_dispatch'];
    jobs.push({
      name: 'share',
      events,
      permissions: 'contents: read',
      inputs: [formatHubInput(options, options.shareSecretName)],
    });
  }

  const inputs = [
    `token: ${formatSecretReference('CTX_UPDATE_TOKEN || github.token')}`,
    readTokenInput,
    `source-token: ${formatSecretReference('CTX_SOURCE_TOKEN')}`,
  ];
  if (options.autoMerge) inputs.push('auto-merge: true');
  jobs.push({
    name: 'update',
    events: ['schedule', 'workflow_dispatch'],
    permissions: 'contents: write, pull-requests: write',
    inputs,
  });
  return jobs;
}

function chooseRunner(job: string, { runnerLabels }: WorkflowOptions, currentText: string): string {
  if (runnerLabels !== undefined) return toFlowYaml(runnerLabels.length === 1 ? runnerLabels[0] : runnerLabels);
  return (
    readSetting(currentText, ['jobs', job, 'runs-on']) ??
    readSetting(currentText, ['jobs', 'check', 'runs-on']) ??
    'ubuntu-latest'
  );
}

/** Merging without a review needs its option each time. */
const listDecidedInputs = ({ replacedInputs = [] }: WorkflowOptions): string[] => ['auto-merge', ...replacedInputs];

function formatActionsJob(job: ActionsJob, action: string, options: WorkflowOptions, currentText: string): string[] {
  const condition = job.events.map((event) => `github.event_name == '${event}'`).join(' || ');
  const permissions = options.hubAddress === undefined ? job.permissions : `${job.permissions}, id-token: write`;

  const inputs = [`job: ${job.name}`];
  if (options.folder !== '') inputs.push(`directory: ${toYamlString(options.folder)}`);
  inputs.push(...job.inputs);
  const keptInputs = keepInputs(inputs, readStepInputs(currentText, job.name), listDecidedInputs(options));

  return [
    `  ${job.name}:`,
    `    if: ${condition}`,
    `    runs-on: ${chooseRunner(job.name, options, currentText)}`,
    `    permissions: { ${permissions} }`,
    `    concurrency: ${options.name}-${job.name}-\${{ github.ref }}`,
    '    steps:',
    `      - uses: ${readCheckoutAction(currentText) ?? 'actions/checkout@v7'}`,
    '        with: { persist-credentials: false }',
    `      - uses: ${action}`,
    '        with:',
    ...keptInputs.map((input) => `          ${input}`),
  ];
}

/** @param currentText the workflow file that this one replaces, or '' if there is none */
export function formatActionsWorkflow(host: 'github' | 'gitea', options: WorkflowOptions, currentText: string): string {
  const { origin, name, defaultBranch, sharesEntries, scheduleMinute } = options;
  if (host === 'github') requireGitHubOrOwnHost(origin);
  const serverPrefix = host === 'gitea' && origin.server !== undefined ? `${origin.server}/` : '';
  const action = `${serverPrefix}${origin.path}@${origin.ref}`;
  // A required check that doesn't run in the merge queue would block every merge.
  const checkEvents = host === 'github' ? ['pull_request', 'merge_group'] : ['pull_request'];
  const jobs = listActionsJobs(checkEvents, options);

  const lines = [`name: ${name}`, 'on:', ...checkEvents.map((event) => `  ${event}:`)];
  if (sharesEntries) lines.push(formatPushEvent(defaultBranch));
  lines.push(`  schedule: [{ cron: '${scheduleMinute} 5 * * 1' }]`, '  workflow_dispatch:', 'jobs:');
  for (const job of jobs) lines.push(...formatActionsJob(job, action, options, currentText));
  return joinLines(lines);
}

/** Returns the settings in a `.gitlab-ci.yml`. They are in the last document, after an optional header. */
function parsePipeline(text: string) {
  const document = parseAllDocuments(text, { uniqueKeys: false }).at(-1);
  if (document !== undefined) reportDuplicateKeys(document);
  const [error] = document?.errors ?? [];
  if (error !== undefined) throw new HubError('bad_data', `.gitlab-ci.yml is invalid: ${toSingleLine(error.message)}`);
  return isMap(document?.contents) ? document.contents : undefined;
}

/** Lists a pipeline's own stages, without built-in ones such as `.pre`. */
function listStages(pipelineText: string): string[] {
  const stagesNode = parsePipeline(pipelineText)?.get('stages', true);
  if (!isSeq(stagesNode)) return [];

  const stages: string[] = [];
  for (const item of stagesNode.items) {
    if (isScalar(item) && typeof item.value === 'string' && !item.value.startsWith('.')) stages.push(item.value);
  }
  return stages;
}

/**
 * @param pipelineText the project's current `.gitlab-ci.yml`, or '' if there is none
 * @param currentText the file that this one replaces, or '' if there is none
 */
export function formatGitLabInclude(options: WorkflowOptions, pipelineText: string, currentText: string): string {
  const { origin, folder, name, sharesEntries, autoMerge, runnerLabels } = options;
  requireGitHubOrOwnHost(origin);
  const { path, ref, server } = origin;
  const tags =
    runnerLabels === undefined ? readSetting(currentText, [`.${name}-job`, 'tags']) : toFlowYaml(runnerLabels);
  const stages = listStages(pipelineText);
  const stage = stages.includes('test') ? undefined : stages[0];

  const inputs = [`repository: ${server ?? '$CI_SERVER_URL'}/${path}.git`, `ref: ${toYamlString(ref)}`];
  if (folder !== '') inputs.push(`name: ${name}`, `directory: ${toYamlString(folder)}`);
  if (stage !== undefined) inputs.push(`stage: ${toYamlString(stage)}`);
  if (options.hubAddress !== undefined) inputs.push(`hub: ${formatHubAddress(options.hubAddress)}`);
  if (sharesEntries) inputs.push('share: true');
  if (autoMerge) inputs.push('auto-merge: true');

  const current = readInclude(currentText);
  const decidedInputs = ['ref', ...listDecidedInputs(options)];
  // A team may clone the same project from another address.
  if (server !== undefined || current.project !== path) decidedInputs.push('repository');
  // GitLab refuses a pipeline that names a stage which it no longer has.
  const currentStage = String(current.inputs['stage']);
  if (stages.length > 0 && !stages.includes(currentStage) && !currentStage.startsWith('.')) decidedInputs.push('stage');
  const keptInputs = keepInputs(inputs, current.inputs, decidedInputs);

  const lines = ['include:'];
  if (server === GITHUB_URL)
    lines.push(`  - remote: https://raw.githubusercontent.com/${path}/${ref}/templates/ctx.yml`);
  else lines.push(`  - project: ${path}`, `    ref: ${toYamlString(ref)}`, '    file: /templates/ctx.yml');
  lines.push('    inputs:', ...keptInputs.map((input) => `      ${input}`));
  if (tags !== undefined) lines.push(`.${name}-job:`, `  tags: ${tags}`);
  return joinLines(lines);
}

/**
 * Returns a `.gitlab-ci.yml` that includes a local file. Edits the text instead of serializing it again, so that the
 * rest of the file keeps its formatting.
 */
export function addGitLabInclude(pipelineText: string, file: string, name: string): string {
  const includeItem = `local: /${file}`;
  if (pipelineText.trim() === '') {
    return joinLines([
      'include:',
      `  - ${includeItem}`,
      '',
      '# The check normally only joins pipelines that have other jobs. Remove this override when you add your own jobs.',
      `${name}-check:`,
      '  stage: test',
      '  rules:',
      '    - if: $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH',
    ]);
  }

  const newline = pipelineText.includes('\r\n') ? '\r\n' : '\n';
  const includeNode = parsePipeline(pipelineText)?.get('include', true);
  if (!isNode(includeNode) || !includeNode.range) {
    return [pipelineText.trimEnd(), '', 'include:', `  - ${includeItem}`, ''].join(newline);
  }

  const [start, end] = includeNode.range;
  const textBefore = pipelineText.slice(0, start);
  const value = pipelineText.slice(start, end);
  const textAfter = pipelineText.slice(end);
  if (JSON.stringify(includeNode).includes(`${file}"`)) return pipelineText;

  // The existing value may be a list or a single item, on lines of its own or inline. The new item goes first.
  const indent = textBefore.slice(textBefore.lastIndexOf('\n') + 1);
  if (isSeq(includeNode) && includeNode.flow !== true)
    return `${textBefore}- ${includeItem}${newline}${indent}${value}${textAfter}`;
  if (isSeq(includeNode)) return `${textBefore}[{ ${includeItem} }, ${value.slice(1)}${textAfter}`;
  if (isMap(includeNode) && includeNode.flow !== true) {
    const indentedValue = value.replaceAll(/\n(?=[^\r\n])/g, '\n  ');
    return `${textBefore}- ${includeItem}${newline}${indent}- ${indentedValue}${textAfter}`;
  }

  const space = textBefore.endsWith(':') ? ' ' : '';
  const otherItem = value === '' ? '' : `, ${value}`;
  return `${textBefore}${space}[{ ${includeItem} }${otherItem}]${textAfter}`;
}
