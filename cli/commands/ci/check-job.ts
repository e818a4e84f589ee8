/** `ctx ci check` checks a pull request, and comments with its violations and with related entries. */

import fs from 'node:fs';
import { HubError, onHubError } from '../../../core/base/errors';
import { pluralize } from '../../../core/base/units';
import { findProject, projectPaths } from '../../../core/client/project/project-directory';
import { findReadableProject } from '../../../core/client/records/find-project';
import { formatHostList, quoteForHost } from '../../../core/integrations/ci/host-markdown';
import { userHome } from '../../../core/machine/files/platform';
import { MAX_RULES } from '../../../core/rules/base/limits';
import { describeCommit } from '../../../core/rules/checks/commit-check';
import { syncStickyComment } from '../../ci/sticky-comment';
import { findCommittedProject } from '../../common/committed-project';
import { formatDiffAsMarkdown } from '../changes/review-entries';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import {
  type CheckReport,
  countCheckFindings,
  formatCheckAnnotations,
  formatCheckText,
  listCheckDiagnostics,
  listCommitDiagnostics,
  listExceptionAdvice,
} from '../rules/check-report';
import { createPathRebaser } from '../rules/project-paths';
import { buildCheckReport, getCheckExitCode } from '../rules/run-check';
import { summarizeWeakenings } from '../rules/weakening-report';
import { type CiJob, joinHubForJob, runCiJob } from './job';

export interface CheckJobOptions {
  readonly strict?: boolean;
  readonly comment: boolean;
}

const TOKEN_VARIABLE = 'CTX_COMMENT_TOKEN';
const MAX_CHECKLIST_FILES = 5;
const LEVELS = ['error', 'warning', 'notice'] as const;
const LEVEL_LABELS = { error: '**Error**', warning: 'Warning', notice: 'Note' };

function formatFindings(report: CheckReport, rebasePath: (file: string) => string): string {
  const diagnostics = [
    ...listCheckDiagnostics(report).map((diagnostic) => ({
      ...diagnostic,
      location: quoteForHost(`${rebasePath(diagnostic.file)}:${diagnostic.line}`),
    })),
    ...listCommitDiagnostics(report).map((diagnostic) => ({
      ...diagnostic,
      location: `commit ${quoteForHost(describeCommit(diagnostic.commit))}`,
    })),
  ];
  if (diagnostics.length === 0) return '';

  // Errors come first, so that a long list of warnings can't push them out of the comment.
  const sortedDiagnostics = LEVELS.flatMap((level) => diagnostics.filter((diagnostic) => diagnostic.level === level));
  const items = sortedDiagnostics.map(({ location, level, message, violation }) => {
    const ruleSuffix = violation === undefined ? '' : ` (${quoteForHost(violation.rule.id)})`;
    const detailSuffix = violation?.detail === undefined ? '' : `: ${quoteForHost(violation.detail)}`;
    return `${LEVEL_LABELS[level]} in ${location}: ${quoteForHost(message)}${ruleSuffix}${detailSuffix}`;
  });

  const { errors, warnings } = countCheckFindings(report);
  const advice = listExceptionAdvice(report, '`')
    .map((line) => `\n\n${line}`)
    .join('');
  const counts = `${pluralize(errors, 'error')}, ${pluralize(warnings, 'warning')}`;
  return `**Rule check: ${counts}**${summarizeWeakenings(report.weakenedRules)}\n\n${formatHostList(items)}${advice}`;
}

/** Lists the rules that only a reviewer can judge. They apply to most changes, so they never cause a comment. */
function formatChecklist({ uncheckedRules }: CheckReport, rebasePath: (file: string) => string): string {
  const items = [...uncheckedRules].map(([{ id, title }, files]) => {
    const shownFiles = files.slice(0, MAX_CHECKLIST_FILES).map((file) => quoteForHost(rebasePath(file)));
    const overflowText = files.length > shownFiles.length ? ` and ${files.length - shownFiles.length} more` : '';
    return `[ ] ${quoteForHost(title)} (${quoteForHost(id)}): ${shownFiles.join(', ')}${overflowText}`;
  });
  return items.length === 0 ? '' : `**Rules to review by hand**\n\n${formatHostList(items, MAX_RULES)}`;
}

/** Returns the entries that relate to the change. They are only suggestions, so a failure here never fails the job. */
async function describeRelatedEntries(job: CiJob, base: string): Promise<string> {
  await joinHubForJob(job, 'read').catch(
    onHubError(({ message }) => job.warn(`Skipped entries from other projects. ${message}`)),
  );
  const markdown = await formatDiffAsMarkdown(base, job).catch(
    onHubError(({ message }) => job.warn(`Skipped related entries. ${message}`)),
  );
  return markdown?.trim() ?? '';
}

async function postComment(
  { host, projectSuffix, warn }: CiJob,
  pullRequestNumber: number,
  markdown: string,
): Promise<void> {
  if (host.token === '') {
    warn(`Couldn't comment, because the job has no token. ${host.formatSecretAdvice(TOKEN_VARIABLE)}`);
    return;
  }
  await syncStickyComment(host, pullRequestNumber, `<!-- ctx review${projectSuffix} -->`, markdown).catch(
    onHubError(({ message }) => warn(`Couldn't update the comment. ${message}`)),
  );
}

async function checkPullRequest(options: CheckJobOptions, job: CiJob): Promise<void> {
  const { host, checkout, paths, io } = job;
  const target = await host.findTarget().catch(
    onHubError(({ message }) => {
      job.warn(`Couldn't look up the merge request, so the check compares with the default branch. ${message}`);
      return undefined;
    }),
  );
  const base = await checkout.fetchToMergeBase(target?.baseBranch ?? (await host.getDefaultBranch()));
  // On pull_request_target, the default checkout is the base branch, where the check would always pass.
  if (target?.requiredCommit !== undefined && !(await checkout.isAncestor(target.requiredCommit, 'HEAD'))) {
    const advice = 'Run this job on the pull_request event.';
    throw new HubError('config', "The checkout doesn't contain the pull request's commits.", { advice });
  }

  const hasEntries = (await findReadableProject(paths.root, io.env, job.warn)) !== undefined;
  if (!hasEntries && (await findCommittedProject(paths.root, base)) === undefined) requireCurrentProject(job);

  // Sync first, so that the check can warn about retracted rules.
  const relatedMarkdown = target?.number === undefined || !hasEntries ? '' : await describeRelatedEntries(job, base);
  const report = await buildCheckReport(paths.root, { base, paths: [] }, io);
  job.exit.code = getCheckExitCode(report, options);
  const rebasePath = createPathRebaser(paths.root, checkout.root);
  if (host.hasAnnotations) job.printEscaped(formatCheckAnnotations(report, { rebasePath, base }));
  else job.printEscaped(formatCheckText(report, { rebasePath, base, useColor: false }));
  if (relatedMarkdown !== '') io.stdout(`\n${relatedMarkdown}\n`);

  const markdown = [formatFindings(report, rebasePath), relatedMarkdown].filter((part) => part !== '').join('\n\n');
  // The job summary needs no permissions, so it also works for pull requests from forks.
  const summary = [markdown, formatChecklist(report, rebasePath)].filter((part) => part !== '').join('\n\n');
  if (host.summaryFile !== undefined && summary !== '') fs.appendFileSync(host.summaryFile, `${summary}\n`);
  else if (report.uncheckedRules.size > 0) io.stdout(`\n${formatChecklist(report, rebasePath)}\n`);
  if (target?.number !== undefined && options.comment) await postComment(job, target.number, markdown);
}

export function runCheckJob(options: CheckJobOptions, context: CommandContext): Promise<void> {
  const { cwd, env } = context.io;
  // The pull request may have deleted `.context`, which shows only once the target branch is fetched.
  const project = findProject(cwd, userHome(env)) ?? projectPaths(cwd);
  return runCiJob(context, TOKEN_VARIABLE, (job) => checkPullRequest(options, job), project);
}
