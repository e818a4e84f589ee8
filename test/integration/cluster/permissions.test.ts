/** T24 on a cluster: users with each kind of read limit connect to different nodes. */

import { onLayout } from '../../support/deployments';
import { rightsTable } from '../../support/permissions-table';

onLayout('T24: roles, limits and routes', 'three nodes', rightsTable);
