/** T24 on PostgreSQL-backed hubs: users with each kind of read limit connect to different processes. */

import { onLayout, OVER_POSTGRES } from '../../support/deployments';
import { rightsTable } from '../../support/permissions-table';

onLayout('T24: roles, limits and routes', OVER_POSTGRES, rightsTable);
