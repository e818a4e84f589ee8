/** Reads the environment of an Actions job. GitHub, Gitea and Forgejo set the same variables and send the same events. */

import fs from 'node:fs';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { withFileErrors } from '../../core/machine/files/file-errors';
import type { Env } from '../../core/machine/files/platform';
import { readCiVariable, requireCiVariable } from './ci-variables';
import type { CheckTarget } from './code-host';

const eventSchema = z.object({
  repository: z.object({ default_branch: z.string().optional() }).nullish(),
  pull_request: z
    .object({ number: z.number(), base: z.object({ ref: z.string() }), head: z.object({ sha: z.string() }) })
    .nullish(),
  merge_group: z.object({ base_ref: z.string(), head_sha: z.string() }).nullish(),
});

type ActionsEvent = z.infer<typeof eventSchema>;

export interface ActionsRun {
  readonly serverUrl: string;
  readonly apiUrl: string;
  /** The repository's owner and name, such as `acme/shop`. */
  readonly repository: string;
  readonly token: string;
  readonly branch: string | undefined;
  /** Undefined if the event doesn't include it, as with a schedule. */
  readonly defaultBranch: string | undefined;
  readonly target: CheckTarget | undefined;
  readonly summaryFile: string | undefined;
}

function readEvent(file: string): ActionsEvent {
  const event = eventSchema.safeParse(tryParseJson(withFileErrors('read', file, () => fs.readFileSync(file, 'utf8'))));
  if (event.success) return event.data;
  throw new HubError('bad_data', `${file} doesn't contain a workflow event.`);
}

function getTarget({ pull_request: pull, merge_group: group }: ActionsEvent): CheckTarget | undefined {
  if (pull) return { number: pull.number, baseBranch: pull.base.ref, requiredCommit: pull.head.sha };
  if (group) return { baseBranch: group.base_ref.replace(/^refs\/heads\//, ''), requiredCommit: group.head_sha };
  return undefined;
}

export function readActionsRun(env: Env): ActionsRun {
  const event = readEvent(requireCiVariable(env, 'GITHUB_EVENT_PATH'));
  const target = getTarget(event);
  const readUrl = (name: string): string => requireCiVariable(env, name).replace(/\/$/, '');
  return {
    serverUrl: readUrl('GITHUB_SERVER_URL'),
    apiUrl: readUrl('GITHUB_API_URL'),
    repository: requireCiVariable(env, 'GITHUB_REPOSITORY'),
    token: readCiVariable(env, 'GITHUB_TOKEN') ?? '',
    branch: target === undefined ? /^refs\/heads\/(.+)/.exec(env['GITHUB_REF'] ?? '')?.[1] : undefined,
    defaultBranch: event.repository?.default_branch,
    target,
    summaryFile: readCiVariable(env, 'GITHUB_STEP_SUMMARY'),
  };
}
