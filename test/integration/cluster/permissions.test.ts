/** T24 for a cluster: people of each limit use different nodes. */
import { onLayout } from '../../support/deployments';
import { rightsTable } from '../../support/permissions-table';

onLayout('T24: roles, limits and routes', 'three nodes', rightsTable);
