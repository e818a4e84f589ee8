/**
 * `shared-items.json`: this node's copy of what the nodes of a cluster share, such as the mirrors' settings. Version
 * 0.9.0 drops those items from `clients.json`, but leaves this file alone. So after a rollback, this file restores the
 * items, and shows what that version has changed in the other files.
 */

import * as z from 'zod';
import { sharedItemSchema } from '../state/shared-items';
import { NodeCopy } from './node-copy';

export const SHARED_ITEMS = new NodeCopy('shared-items', 'items', z.array(sharedItemSchema));
