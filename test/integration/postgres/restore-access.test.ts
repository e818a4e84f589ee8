/** Property test on PostgreSQL-backed hubs: no token gains permissions from a restore. */

import { onLayout, OVER_POSTGRES } from '../../support/deployments';
import { restoreProperty } from '../../support/restore-property';

onLayout('access after a restore', OVER_POSTGRES, restoreProperty);
