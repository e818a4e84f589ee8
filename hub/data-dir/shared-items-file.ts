/**
 * `shared-items.json`: this node's copy of what the nodes share. Version 0.9.0 drops that from `clients.json`, but leaves
 * this file alone. So after a rollback, it restores the items, and shows what that version has changed in the other files.
 */

import * as z from 'zod';
import { sharedItemSchema } from '../state/shared-items';
import { NodeCopy } from './node-copy';

export const SHARED_ITEMS = new NodeCopy('shared-items', 'items', z.array(sharedItemSchema));
