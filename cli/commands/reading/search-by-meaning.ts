/** The part of `ctx search` that involves the hub's model: asks for consent, and limits how long the search waits. */

import type { ProgramIo } from '../../../core/base/program-io';
import { readQueryAccess, type QueryAccess } from '../../../core/client/catalog/query-access';
import type { SimilarResponse } from '../../../core/client/catalog/similar-request';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { resolveReaderProject } from '../../../core/client/setup/reader-project';
import { CONSENT_COMMANDS } from '../../../core/client/state/query-consent';
import type { InputFlags } from '../../../core/machine/terminal/prompts';
import { isSemanticQuery } from '../../../core/reading/search/meaning';
import type { EntryQuery } from '../../../core/reading/view/entry-query';
import { requestQueryAccess } from '../../common/query-consent';

/** How much longer than a keyword search the user waits. */
const MAX_WAIT_MS = 200;

export interface MeaningResult extends SimilarResponse {
  /** How to get more results, for a search that finds nothing. */
  readonly hint?: string;
}

/**
 * Asks the hub for similar entries while `sync` runs, so that the two round trips overlap.
 * @returns the project to read entries from, and the hub's response
 */
export async function syncAndFindSimilar(
  paths: ProjectPaths,
  { text, query, flags }: { readonly text: string; readonly query: EntryQuery; readonly flags: InputFlags },
  io: ProgramIo,
  sync: () => Promise<ProjectPaths>,
): Promise<[ProjectPaths, MeaningResult]> {
  const deadline = new AbortController();
  const send = async (access: QueryAccess): Promise<() => Promise<SimilarResponse>> => {
    const { requestSimilar } = await import('../../../core/client/catalog/similar-request');
    const response = requestSimilar(access, text, query, deadline.signal);
    return () => {
      const timer = setTimeout(() => deadline.abort(), Math.max(MAX_WAIT_MS, access.minWaitMs));
      return response.finally(() => clearTimeout(timer));
    };
  };

  const savedAccess = await readQueryAccess(await resolveReaderProject(paths, io.env), io.env, 'semantic-search');
  const waitForResponse = savedAccess?.state === 'on' && isSemanticQuery(text) ? await send(savedAccess) : undefined;
  const readerPaths = await sync();
  if (waitForResponse !== undefined) return [readerPaths, await waitForResponse()];

  // The sync may have learned that the hub now offers semantic search.
  const { state = 'not_offered' } = (await readQueryAccess(readerPaths, io.env, 'semantic-search')) ?? {};
  if (state === 'not_offered' || !isSemanticQuery(text)) return [readerPaths, {}];

  const access = await requestQueryAccess(readerPaths, 'semantic-search', flags, io);
  if (access?.state === 'on') return [readerPaths, await (await send(access))()];
  if (access?.state !== 'unanswered') return [readerPaths, {}];
  const hint = `Your hub can also search by meaning, if you let it see your queries: ${CONSENT_COMMANDS[access.purpose]} on`;
  return [readerPaths, { hint }];
}
