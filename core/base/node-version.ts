/** Which versions of Node.js can run the bundles. */

import { isOlderVersion } from './version-order';

/** The version that users are told to install. */
export const REQUIRED_NODE_VERSION = '26';
/** Editors and GitHub's runners bring their own Node.js, so the bundles also run on this version. */
const OLDEST_RUNTIME = '24.15';

/** @param version such as `24.15.0` */
export const canRunOnNode = (version: string): boolean =>
  /^\d/.test(version) && !isOlderVersion(version, OLDEST_RUNTIME);
