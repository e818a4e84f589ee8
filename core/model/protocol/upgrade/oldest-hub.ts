/**
 * The oldest hub that this ctx works with. Raise it instead of writing a fallback, but only if that hub would misread a
 * request. A hub that merely doesn't know a request rejects it, which `createUnknownRequestError` explains.
 */

import { HubError } from '../../../base/errors';
import { isOlderVersion } from '../../../base/version-order';

/** An earlier hub misses a status that follows another field on its line, and publishes erased text under a new title. */
const OLDEST_HUB_VERSION = '0.15.0';

const ADVICE = "Upgrade the hub and restart it, or ask the hub's operator to.";

/** @param version undefined if the hub doesn't report it, as none did before 0.14.0 */
export const isHubTooOld = (version = '0.0.0'): boolean => isOlderVersion(version, OLDEST_HUB_VERSION);

/**
 * @param location such as "at host:port"
 * @param version undefined if the hub doesn't report it
 */
export function createOldHubError(location: string, version: string | undefined): HubError {
  const running = version === undefined ? 'an older ctx' : `ctx ${version}`;
  const problem = `The hub ${location} runs ${running}, but ${OLDEST_HUB_VERSION} or later is required.`;
  return new HubError('unsupported_version', problem, { subcode: 'hub_too_old', step: 'protocol', advice: ADVICE });
}

/** @param location such as "at host:port" */
export const createUnknownRequestError = (location: string): HubError =>
  new HubError('unsupported_version', `The hub ${location} runs an older ctx, which doesn't support this request.`, {
    advice: ADVICE,
  });
