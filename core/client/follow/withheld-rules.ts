/**
 * Finds pinned rules whose text was retracted or hidden on the hub. ctx can't erase a committed copy, so it warns the
 * user instead.
 */

import { onHubError } from '../../base/errors';
import { selectRetractions } from '../../machine/cache-db/entry-cache';
import type { Env } from '../../machine/files/platform';
import type { RuleProblem } from '../../rules/formats/model';
import { findProjectCache } from '../cache/project-cache';
import type { ProjectPaths } from '../project/project-directory';
import { readFollowedFile } from '../rules/followed-rules';
import { loadRulesConfig } from '../rules/rule-files';
import { readRuleLog } from '../rules/rule-log';
import { type FetchContext, withReaderSession } from './hub-source';

interface HubSource {
  readonly name: string;
  readonly project: string;
}

function listHubSources(root: string): HubSource[] {
  const sources: HubSource[] = [];
  for (const { name, project } of loadRulesConfig(root, []).sources) {
    if (project !== undefined) sources.push({ name, project });
  }
  return sources;
}

/** @param withheldVersions how each version was withheld, keyed by entry ID */
function listWarnings(root: string, source: string, withheldVersions: ReadonlyMap<string, string>): RuleProblem[] {
  const pinnedRules = withheldVersions.size === 0 ? [] : (readFollowedFile(root, source).pinned?.rules ?? []);

  const warnings: RuleProblem[] = [];
  for (const { rule, entryId = '' } of pinnedRules) {
    const reason = withheldVersions.get(entryId);
    if (reason === undefined) continue;
    const message = `${rule.id} was ${reason}. Run "ctx rules update ${source}".`;
    warnings.push({ file: rule.file, line: rule.line, severity: 'warning', message });
  }
  return warnings;
}

/**
 * Finds withheld rules by querying the hub, so sources outside the project's subscription are also covered. Sources
 * that can't be read are skipped without a warning.
 */
export async function fetchWithheldRules(context: FetchContext): Promise<RuleProblem[]> {
  const { root } = context.paths;
  const sources = listHubSources(root);
  if (sources.length === 0) return [];
  return withReaderSession(context, async (session) => {
    const warnings: RuleProblem[] = [];
    for (const { name, project } of sources) {
      const log = await readRuleLog(session, project).catch(onHubError(() => undefined));
      if (log !== undefined) warnings.push(...listWarnings(root, name, log.withheldVersions));
    }
    return warnings;
  }).catch(onHubError(() => []));
}

/** Finds retracted rules. Uses only the local cache, and therefore works offline. */
export async function readRetractedRules(paths: ProjectPaths, env: Env): Promise<RuleProblem[]> {
  const readRetractions = async () =>
    (await findProjectCache(paths, env, () => undefined))?.entries.read(selectRetractions);
  const retractions = (await readRetractions().catch(onHubError(() => undefined))) ?? [];

  return listHubSources(paths.root).flatMap(({ name, project }) => {
    const ids = retractions.filter(({ origin }) => origin === project).flatMap((retraction) => retraction.ids);
    return listWarnings(paths.root, name, new Map(ids.map((id) => [id, 'retracted'])));
  });
}
