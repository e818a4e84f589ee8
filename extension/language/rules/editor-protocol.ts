/** The messages that the VS Code extension adds to the Language Server Protocol. Other editors work without them. */

import type { Location } from 'vscode-languageserver';
import type { ErrorCode } from '../../../core/base/errors';

export const DIAGNOSTIC_SOURCE = 'ctx Hub';

/** The server's command that opens a rule's file. The extension opens the rule's page instead. */
export const OPEN_RULE_COMMAND = 'ctx.rules.open';
export const TURN_OFF_COMMAND = 'ctx.rules.turnOff';
export const SHOW_MATCHES_COMMAND = 'ctx.rules.showMatches';

export interface WorkspaceTrust {
  /** The server runs Git and writes files only in the projects of these folders. Empty in Restricted Mode. */
  readonly trustedFolders: readonly string[];
}

/** The extension's `initializationOptions`. If they are present, the client supports the messages below. */
export interface ExtensionOptions {
  readonly extension: WorkspaceTrust;
}

/** From the client, with {@link WorkspaceTrust}. */
export const TRUST_NOTIFICATION = 'ctxHub/trust';

/** From the client, with {@link OperationRequest}. The result is an {@link OperationResponse}. */
export const OPERATION_REQUEST = 'ctxHub/ruleOperation';

export interface OperationRequest {
  /** A method of `RuleOperations`. */
  readonly method: string;
  readonly args: readonly unknown[];
}

export interface OperationResponse {
  readonly result?: unknown;
  readonly error?: { readonly code: ErrorCode; readonly message: string };
}

/** Turns `null` back into `undefined` in a list that was sent as JSON, which does the opposite. */
export const restoreUndefined = (values: readonly unknown[]): unknown[] => values.map((value) => value ?? undefined);

/** From the server, with the `root` of a project whose rule files have changed. */
export const RULES_CHANGED_NOTIFICATION = 'ctxHub/rulesChanged';

/** From the server, with {@link ReasonPrompt}. The result is the reason, or null if the user canceled. */
export const ASK_REASON_REQUEST = 'ctxHub/askReason';

export interface ReasonPrompt {
  readonly title: string;
  readonly prompt: string;
}

/** From the server, with {@link LocationList}. */
export const SHOW_LOCATIONS_NOTIFICATION = 'ctxHub/showLocations';

export interface LocationList {
  /** The document in which the list opens. */
  readonly uri: string;
  readonly locations: readonly Location[];
}
