/** Implements `ctx rules adoption`. */

import { HubError } from '../../../core/base/errors';
import { withReaderSession } from '../../../core/client/follow/hub-source';
import { readAdoptionInput } from '../../../core/client/rules/read-adoption';
import { requireHubProject } from '../../../core/client/setup/reader-project';
import { normalizeProjectName } from '../../../core/machine/lookup/typed-names';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import type { AdoptionQuery, SourceAdoption } from '../../../core/model/protocol/adoption-api';
import { normalizeGitAddress } from '../../../core/rules/adoption/adoption-facts';
import { buildAdoptionReport } from '../../../core/rules/adoption/adoption-report';
import { type JsonFlag, printResult } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { formatAdoption } from './adoption-text';
import { resolveRuleNumber } from './rule-identifier';
import { toSafeLines } from './safe-lines';

export interface AdoptionOptions extends JsonFlag {
  readonly project?: string;
}

/** Finds a source by its name or Git address, or by the last part of the address, as `ctx rules follow` names it. */
function findSources(sources: readonly SourceAdoption[], text: string): SourceAdoption[] {
  const names = [text, normalizeGitAddress(text)].map((name) => name.toLowerCase());
  const exactMatches = sources.filter(({ source }) => names.includes(source.toLowerCase()));
  return exactMatches.length > 0
    ? exactMatches
    : sources.filter(({ source }) => source.toLowerCase().endsWith(`/${names[0] ?? ''}`));
}

/** Matches a rule's entry ID, such as `rule:no-console`, and captures the rule's name. */
const RULE_ENTRY_ID = /^rule:([^:]*).*/;

/** @throws HubError `bad_data` if nothing matches, whether it doesn't exist or the user can't read it */
function resolveTarget(sources: readonly SourceAdoption[], target: string): AdoptionQuery[] {
  const namedSources = findSources(sources, target);
  if (namedSources.length > 0) return namedSources.map(({ source }) => ({ source }));

  const slashIndex = target.lastIndexOf('/');
  const ruleName = target
    .slice(slashIndex + 1)
    .normalize('NFC')
    .toLowerCase()
    .replace(RULE_ENTRY_ID, '$1');
  const candidates = slashIndex === -1 ? sources : findSources(sources, target.slice(0, slashIndex));
  const sourcesWithRule = candidates.filter(({ rules }) => rules.some((candidate) => candidate.rule === ruleName));
  if (sourcesWithRule.length > 0) return sourcesWithRule.map(({ source }) => ({ source, rule: ruleName }));

  const advice = 'Run "ctx rules adoption" to list the sources.';
  throw new HubError('bad_data', `The hub has no source or rule "${toSingleLine(target)}" that you can read.`, {
    advice,
  });
}

export async function showAdoption(
  argument: string | undefined,
  options: AdoptionOptions,
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  const target = argument && (await resolveRuleNumber(argument, context));
  const paths = await requireHubProject(io.cwd, io.env);
  const adoptionInput = await withReaderSession({ paths, env: io.env, signal: io.signal }, readAdoptionInput);
  const project = options.project && normalizeProjectName(options.project);
  if (project !== undefined && !adoptionInput.projects.has(project)) {
    throw new HubError('bad_data', `The hub has no project "${toSingleLine(project)}" that you can read.`);
  }
  const queries = target === undefined ? [{}] : resolveTarget(buildAdoptionReport(adoptionInput).sources, target);
  const sources = queries.flatMap((query) => buildAdoptionReport(adoptionInput, { ...query, project }).sources);
  const lines = formatAdoption(sources, { ...queries[0], project });
  printResult(options, io, 'rule_adoption', { sources }, toSafeLines(lines));
}
