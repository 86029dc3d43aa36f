# The servers of one spanner. Keep every bolt in this list, also when you add another.
bolts:
  vars:
    vigo_spanner_id: example-prod
    vigo_package: vigosrv_*_amd64.deb
  hosts:
    east.example.com:
      # This bolt serves every hostname that the patterns of the others leave.
      vigo_take_rest: true
    west.example.com:
      vigo_patterns: ["db*.example.com", "cache*.example.com"]
    north.example.com:
      vigo_patterns: "app*.example.com"
