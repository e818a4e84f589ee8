/** T24 for hubs over PostgreSQL: people of each limit use different processes. */
import { onLayout, OVER_POSTGRES } from '../../support/deployments';
import { rightsTable } from '../../support/permissions-table';

onLayout('T24: roles, limits and routes', OVER_POSTGRES, rightsTable);
