/** Calls {@link RuleOperations} in the language server. Does not import `vscode`. */

import type { CancellationToken } from 'vscode-languageserver';
import { HubError } from '../../core/base/errors';
import { type OperationRequest, type OperationResponse, restoreUndefined } from '../language/rules/editor-protocol';
import type { MatchList } from '../language/rules/rule-matches';
import type { RuleReference } from './rule-info';
import type { RuleOperations } from './rule-operations';

type SendOperation = (request: OperationRequest, token?: CancellationToken) => Promise<OperationResponse>;

export class RuleOperationsClient {
  constructor(private readonly send: SendOperation) {}

  call<M extends Exclude<keyof RuleOperations, 'findMatches'>>(
    method: M,
    ...args: Parameters<RuleOperations[M]>
  ): Promise<Awaited<ReturnType<RuleOperations[M]>>> {
    return this.request({ method, args });
  }

  findMatches(root: string, reference: RuleReference, token: CancellationToken): Promise<MatchList | undefined> {
    return this.request({ method: 'findMatches', args: [root, reference] }, token);
  }

  private async request<Result>(request: OperationRequest, token?: CancellationToken): Promise<Result> {
    const { result, error } = await this.send(request, token);
    if (error !== undefined) throw new HubError(error.code, error.message);
    return (Array.isArray(result) ? restoreUndefined(result) : (result ?? undefined)) as Result;
  }
}
