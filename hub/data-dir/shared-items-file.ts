/**
 * `shared-items.json`: this node's copy of what the nodes of a cluster share, such as the mirrors' settings. It restores
 * the items if a database loses them.
 */

import * as z from 'zod';
import { sharedItemSchema } from '../state/shared-items';
import { NodeCopy } from './node-copy';

export const SHARED_ITEMS = new NodeCopy('shared-items', 'items', z.array(sharedItemSchema));
