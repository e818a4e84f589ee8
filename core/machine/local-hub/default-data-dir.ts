/** Every command that reads entries looks here, so this file loads nothing else about hubs. */

import { ctxHome, type Env } from '../files/platform';

/** Returns the default data directory for this user's hub. */
export const defaultDataDir = (env: Env): string => env['CTX_HUB_DATA_DIR'] ?? ctxHome(env, 'hub-data');
