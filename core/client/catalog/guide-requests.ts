/** Asks a hub's nodes about mirrored guides. A node lacks those of the repositories that it can't fetch. */

import { WAIT_ADVICE } from '../../machine/wait-setting';
import { describeUnsearched, type GuideCoverage } from '../../model/protocol/guide-search';
import type { QueryAccess } from './query-access';
import { describeRejection, sendQuery } from './send-query';

export interface GuideRequest<T> {
  readonly path: string;
  /** @param projects those that the first node couldn't search */
  readonly buildBody: (projects?: readonly string[]) => object;
  readonly isResponse: (value: unknown) => value is T;
  readonly describeFailure?: (reason: string) => string;
}

export interface GuideResponses<T> {
  /** One for each node that had something to add. */
  readonly responses: readonly T[];
  readonly notice: string | undefined;
}

/** Asks all nodes about the projects that the first one couldn't search, until each project is covered. */
async function askOtherNodes<T extends GuideCoverage>(
  access: QueryAccess,
  { path, buildBody, isResponse }: GuideRequest<T>,
  first: T,
  signal: AbortSignal,
): Promise<GuideResponses<T>> {
  const responses = [first];
  const completion = new AbortController();
  let { unsearched } = first;

  const ask = async (address: string): Promise<void> => {
    const node = { ...access, addresses: [address] };
    const stopSignal = AbortSignal.any([signal, completion.signal]);
    const { value } = await sendQuery(node, path, buildBody(first.unsearched), stopSignal);
    // Several addresses may lead to one node.
    if (!isResponse(value) || unsearched.every((project) => value.unsearched.includes(project))) return;
    responses.push(value);
    unsearched = unsearched.filter((project) => value.unsearched.includes(project));
    if (unsearched.length === 0) completion.abort();
  };

  if (unsearched.length > 0 && access.addresses.length > 1) await Promise.allSettled(access.addresses.map(ask));
  return { responses, notice: describeUnsearched(unsearched) };
}

/** Never rejects, because the other results must appear whatever happens to the hub. */
export async function requestGuides<T extends GuideCoverage>(
  access: QueryAccess,
  request: GuideRequest<T>,
  signal: AbortSignal,
): Promise<GuideResponses<T>> {
  const fail = (reason: string): GuideResponses<T> => ({
    responses: [],
    notice: request.describeFailure?.(reason) ?? reason,
  });
  const response = await sendQuery(access, request.path, request.buildBody(), signal).catch(() => undefined);
  if (response === undefined)
    return fail(signal.aborted ? `The hub didn't respond in time. ${WAIT_ADVICE}` : "The hub can't be reached.");
  if (request.isResponse(response.value)) return askOtherNodes(access, request, response.value, signal);
  return fail(response.status === 404 ? 'The hub no longer offers them.' : describeRejection(response));
}
