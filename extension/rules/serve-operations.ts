/** Answers the extension's requests for {@link RuleOperations}, in the language server. */

import type { CancellationToken, Connection } from 'vscode-languageserver';
import { getErrorMessage, HubError } from '../../core/base/errors';
import { lazy } from '../../core/base/lazy';
import {
  OPERATION_REQUEST,
  type OperationRequest,
  type OperationResponse,
  restoreUndefined,
} from '../language/rules/editor-protocol';
import type { ServerState } from '../language/rules/rule-features';
import type { WatchedProjects } from '../language/rules/watched-projects';
import type { RuleOperations } from './rule-operations';

/** @returns `waitUntilIdle`, which resolves once the operations in progress have ended */
export function serveRuleOperations(
  connection: Connection,
  projects: WatchedProjects,
  { getEditor, isBusy, signal }: ServerState,
): { readonly waitUntilIdle: () => Promise<void> } {
  // Other editors never need these modules.
  const loadOperations = lazy(async () => {
    const { RuleOperations: Operations } = await import('./rule-operations');
    return new Operations({ projects, isBusy, signal, env: process.env, trusts: (root) => getEditor().trusts(root) });
  });
  const runningOperations = new Set<Promise<OperationResponse>>();

  const run = async (method: keyof RuleOperations, args: readonly unknown[]): Promise<OperationResponse> => {
    try {
      const operations = await loadOperations();
      const operation = operations[method].bind(operations) as (...values: readonly unknown[]) => unknown;
      return { result: await operation(...args) };
    } catch (error) {
      if (error instanceof HubError) return { error: { code: error.code, message: error.message } };
      connection.console.error(error instanceof Error ? (error.stack ?? error.message) : String(error));
      return { error: { code: 'internal', message: getErrorMessage(error) } };
    }
  };

  connection.onRequest(OPERATION_REQUEST, ({ method, args }: OperationRequest, token: CancellationToken) => {
    // A search takes the request's token as its last argument.
    const tokenArgs = method === 'findMatches' ? [token] : [];
    const response = run(method as keyof RuleOperations, [...restoreUndefined(args), ...tokenArgs]);
    runningOperations.add(response);
    return response.finally(() => runningOperations.delete(response));
  });
  return { waitUntilIdle: () => Promise.all(runningOperations).then(() => undefined) };
}
