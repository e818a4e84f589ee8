/**
 * Defines `HubError` and maps each error code to an exit code, WebSocket close code, HTTP status and retry policy
 * (docs/reference/protocol/wire.md#errors). Doesn't depend on sockets or processes.
 */

/**
 * Whether a failed request may still take effect. `refused` means that the request will never take effect. `unknown`
 * means that the request might still take effect, so a retry must use the same ID.
 */
export type Outcome = 'refused' | 'unknown';

/** The error codes that a hub may send. Clients treat any other code as `internal`. */
export const WIRE_CODES = [
  'unauthenticated',
  'forbidden',
  'invalid',
  'too_large',
  'rate_limited',
  'id_conflict',
  'secret_found',
  'origin_mismatch',
  'no_leader',
  'disk_full',
  'store_failed',
  'diverged',
  'unsupported_version',
  'going_away',
  'timeout',
  'internal',
] as const;

/**
 * Codes for local errors. These codes are never sent to a hub, but they are passed between processes over the local
 * control channel.
 */
export const LOCAL_CODES = [
  'usage',
  'bad_data',
  'unreachable',
  'wrong_hub',
  'sign_in_expired',
  'cannot_create',
  'io_failed',
  'not_shared',
  'config',
  'locked',
] as const;

export type WireCode = (typeof WIRE_CODES)[number];
type LocalCode = (typeof LOCAL_CODES)[number];
export type ErrorCode = WireCode | LocalCode;

export interface ErrorCodeInfo {
  /** The exit code of a `ctx` command that fails with this error (see sysexits.h). */
  readonly exit: number;
  /** The WebSocket close code if the error closes a session (RFC 6455 7.4.2: 4000–4999 are for private use). */
  readonly close: number;
  /** The HTTP response status. */
  readonly http: number;
  /** Whether the same request may succeed later. */
  readonly retry: boolean;
}

// The annotation lets the bundler leave the table out of the web UI.
/* @__NO_SIDE_EFFECTS__ */
const defineErrorCode = (
  exitCode: number,
  closeCode: number,
  httpStatus: number,
  isRetryable: boolean,
): ErrorCodeInfo => ({
  exit: exitCode,
  close: closeCode,
  http: httpStatus,
  retry: isRetryable,
});

export const ERROR_CODE_INFO: Readonly<Record<ErrorCode, ErrorCodeInfo>> = {
  unauthenticated: defineErrorCode(77, 4401, 401, false),
  forbidden: defineErrorCode(77, 4403, 403, false),
  invalid: defineErrorCode(65, 4400, 400, false),
  too_large: defineErrorCode(65, 1009, 413, false),
  rate_limited: defineErrorCode(69, 4429, 429, true),
  id_conflict: defineErrorCode(65, 4409, 409, false),
  secret_found: defineErrorCode(65, 4400, 400, false),
  origin_mismatch: defineErrorCode(77, 4403, 403, false),
  no_leader: defineErrorCode(69, 4503, 503, true),
  disk_full: defineErrorCode(74, 4507, 507, true),
  store_failed: defineErrorCode(74, 4500, 500, false),
  diverged: defineErrorCode(65, 4410, 409, false),
  unsupported_version: defineErrorCode(76, 4426, 426, false),
  going_away: defineErrorCode(69, 1001, 503, true),
  timeout: defineErrorCode(69, 4408, 504, true),
  internal: defineErrorCode(70, 1011, 500, false),
  usage: defineErrorCode(64, 4400, 400, false),
  bad_data: defineErrorCode(65, 4400, 400, false),
  unreachable: defineErrorCode(69, 1001, 503, true),
  wrong_hub: defineErrorCode(77, 1011, 500, true),
  // The same token works again once its user has signed in.
  sign_in_expired: defineErrorCode(77, 4401, 401, true),
  cannot_create: defineErrorCode(73, 1011, 500, false),
  io_failed: defineErrorCode(74, 1011, 500, false),
  not_shared: defineErrorCode(75, 1011, 503, true),
  config: defineErrorCode(78, 1011, 500, false),
  locked: defineErrorCode(73, 1011, 409, false),
};

/** The steps of connecting to a hub, in order. Connection errors identify the step that failed. */
export const CONNECT_STEPS = ['address', 'dns', 'tcp', 'tls', 'http', 'auth', 'protocol'] as const;
export type ConnectStep = (typeof CONNECT_STEPS)[number];

/**
 * Identifies a failure that code reacts to and that shares its error code with others. Messages are only for people.
 */
type ErrorSubcode =
  | 'unknown_entry'
  | 'outside_project'
  | 'invalid_value'
  | 'hub_not_running'
  | 'hub_too_old'
  | 'other_remote';

export interface HubErrorOptions {
  readonly subcode?: ErrorSubcode;
  readonly cause?: unknown;
  /** Defaults to `refused`. Use `unknown` if the request might have taken effect. */
  readonly outcome?: Outcome;
  /** For `rate_limited` and `no_leader`: how long to wait before the next attempt, in ms. */
  readonly retryAfterMs?: number;
  /** The step that failed, if no session could be opened. */
  readonly step?: ConnectStep;
  /** The suggested next step, which is appended to the error message and is also available separately. */
  readonly advice?: string;
}

/** An expected operational error with a code. The message states what failed and what to do next. */
export class HubError extends Error {
  override readonly name = 'HubError';
  readonly code: ErrorCode;
  readonly subcode: ErrorSubcode | undefined;
  readonly outcome: Outcome;
  readonly retryAfterMs: number | undefined;
  readonly step: ConnectStep | undefined;
  /** The message without the advice. */
  readonly problem: string;
  readonly advice: string | undefined;

  constructor(code: ErrorCode, problem: string, options: HubErrorOptions = {}) {
    const { cause, advice } = options;
    super(advice === undefined ? problem : `${problem} ${advice}`, cause === undefined ? undefined : { cause });
    this.code = code;
    this.subcode = options.subcode;
    this.problem = problem;
    this.advice = advice;
    this.outcome = options.outcome ?? 'refused';
    this.retryAfterMs = options.retryAfterMs;
    this.step = options.step;
  }

  get codeInfo(): ErrorCodeInfo {
    return ERROR_CODE_INFO[this.code];
  }
}

/** Returns the message of any thrown value. */
export const getErrorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/**
 * Creates a `catch` handler for `HubError`s, optionally limited to certain codes. The handler rethrows other errors.
 */
export const onHubError =
  <T>(handler: (hubError: HubError) => T, ...codes: readonly ErrorCode[]) =>
  (error: unknown): T => {
    if (error instanceof HubError && (codes.length === 0 || codes.includes(error.code))) return handler(error);
    throw error;
  };

export const isWireCode = (code: string): code is WireCode => (WIRE_CODES as readonly string[]).includes(code);

/** Maps local codes to wire codes. Unlisted codes become `internal`. */
const WIRE_EQUIVALENTS: Partial<Readonly<Record<LocalCode, WireCode>>> = {
  usage: 'invalid',
  bad_data: 'invalid',
  unreachable: 'timeout',
};

export function toWireCode(code: ErrorCode): WireCode {
  return isWireCode(code) ? code : (WIRE_EQUIVALENTS[code] ?? 'internal');
}
