/**
 * Recognizes the CI configuration that `ctx ci setup` wrote, by generating it again from the settings that it shows.
 */

import { HubError } from '../../base/errors';
import {
  addGitLabInclude,
  formatActionsWorkflow,
  formatGitLabInclude,
  parseCtxOrigin,
  readEnabledFeatures,
  type WorkflowOptions,
} from './workflow-files';

type ProjectOptions = Pick<WorkflowOptions, 'folder' | 'name' | 'shareSecretName'>;

/** Returns the pattern's first group, without YAML's single quotes. */
const readValue = (text: string, pattern: RegExp): string =>
  (pattern.exec(text)?.[1] ?? '').replace(/^'(.*)'$/, (_, value: string) => value.replaceAll("''", "'"));

/** Returns the `<repository>@<version>` that a workflow or a GitLab include file installs ctx from. */
function readOriginText(text: string): string {
  const action = readValue(text, /^ +- uses: (?!actions\/checkout@)(.+)$/m);
  if (action !== '') return action;
  const repository = readValue(text, /^ +repository: (?:\$CI_SERVER_URL\/)?(.+)$/m);
  return `${repository}@${readValue(text, /^ +ref: (.+)$/m)}`;
}

/**
 * Whether a workflow or GitLab include file has nothing but what `ctx ci setup` can write.
 * @param pipelineText the project's `.gitlab-ci.yml`, or '' if there is none
 */
export function isGeneratedWorkflow(fileText: string, project: ProjectOptions, pipelineText: string): boolean {
  const text = fileText.replaceAll('\r\n', '\n');
  try {
    const options: WorkflowOptions = {
      ...project,
      ...readEnabledFeatures(text),
      origin: parseCtxOrigin(readOriginText(text), ''),
      defaultBranch: readValue(text, /^ +push: \{ branches: \[(.+)\] \}$/m),
      scheduleMinute: Number(readValue(text, /cron: '(\d+) /)),
      runnerLabels: undefined,
    };
    if (text.startsWith('include:')) return formatGitLabInclude(options, pipelineText, text) === text;
    return (['gitea', 'github'] as const).some((host) => formatActionsWorkflow(host, options, text) === text);
  } catch (error) {
    if (error instanceof HubError) return false;
    throw error;
  }
}

/**
 * Undoes {@link addGitLabInclude}.
 * @returns the new text, '' if ctx wrote the whole file, or undefined if the user has to remove the include
 */
export function removeGitLabInclude(pipelineText: string, file: string, name: string): string | undefined {
  if (pipelineText.replaceAll('\r\n', '\n') === addGitLabInclude('', file, name)) return '';

  const item = `local: /${file}`;
  const lines = pipelineText.split(/(?<=\n)/);
  const index = lines.findIndex((line) => line.trim() === `- ${item}`);

  // If ctx's item is the only one, also remove the `include:` line and a blank line above it.
  const hasLineLike = (offset: number, pattern: RegExp): boolean => pattern.test(lines[index + offset] ?? '');
  const nextLine = lines.slice(index + 1).find((line) => !/^\s*(?:#|$)/.test(line)) ?? '';
  const isOnlyItem = hasLineLike(-1, /^include:\s*$/) && !nextLine.trimStart().startsWith('- ');
  let precedingCount = 0;
  if (isOnlyItem) precedingCount = hasLineLike(-2, /^\s+$/) ? 2 : 1;

  // If the item has no line of its own, it is in a list in brackets, such as `include: [{ local: … }, …]`.
  const newText =
    index === -1
      ? pipelineText.replace(`{ ${item} }, `, '')
      : lines.toSpliced(index - precedingCount, precedingCount + 1).join('');

  // Without the include, a job that the user has overridden or depends on would make the pipeline invalid.
  const mentionsJob = ['check', 'share', 'update', 'job'].some((job) => newText.includes(`${name}-${job}`));
  return newText.includes(file) || mentionsJob ? undefined : newText;
}
