# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(confirmations hearsay::sim OPTIMIZED BY_SOURCE)
